/**
 * Runs work with a signal that aborts with the first of several others. Unlike AbortSignal.any, it leaves nothing attached to
 * long-lived signals.
 */
export async function withAny<T>(signals: (AbortSignal | undefined)[], work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  signals.forEach((signal) => signal?.throwIfAborted());
  const any = new AbortController();
  const abort = () => any.abort(signals.find((signal) => signal?.aborted)?.reason);
  signals.forEach((signal) => signal?.addEventListener("abort", abort));
  try {
    return await work(any.signal);
  } finally {
    signals.forEach((signal) => signal?.removeEventListener("abort", abort));
  }
}
