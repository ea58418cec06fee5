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

/** The lock did not become available within `waitMs`. */
export class LockBusyError extends CoordinationError {
  override name = "LockBusyError";
}

/** The lock may have another holder. */
export class LockLostError extends CoordinationError {
  override name = "LockLostError";
}

export function hasStatus(error: unknown, ...statuses: number[]): boolean {
  return error instanceof RefusedError && statuses.includes(error.status);
}

/** Reports a problem that no call can throw. */
export type Warn = (message: string, cause?: unknown) => void;

/** Handles the failure of a step whose result is optional. */
export function ignore(): undefined {
  return undefined;
}
