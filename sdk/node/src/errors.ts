/** The base class of this package's errors. */
export class CoordinationError extends Error {
  override name = "CoordinationError";
}

/** No member responded in time. */
export class UnavailableError extends CoordinationError {
  override name = "UnavailableError";
}

/** A member refused the request, for example because the user has no permission. */
export class RefusedError extends CoordinationError {
  override name = "RefusedError";

  /** The HTTP status. */
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export function hasStatus(error: unknown, status: number): boolean {
  return error instanceof RefusedError && error.status === status;
}
