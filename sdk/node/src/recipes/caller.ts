// Programs for release 0.3 release by closing the client. That is safe only if the holder itself calls `close`, at its own end.
const SIGNALS = ["SIGTERM", "SIGINT"];

let hasHandledSignal = false;
let isListening = false;

/** The application's function that calls a method of the client. */
export class Caller {
  readonly #function: string | undefined;

  constructor(method: (...values: never[]) => unknown) {
    const [trace, { prepareStackTrace }] = [{ stack: [] as NodeJS.CallSite[] }, Error];
    Reflect.set(Error, "prepareStackTrace", (_: Error, sites: unknown) => sites);
    Error.captureStackTrace(trace, method);
    const sites = Array.isArray(trace.stack) ? trace.stack : [];
    Reflect.set(Error, "prepareStackTrace", prepareStackTrace);

    // Outer functions prove nothing: requests share them, and a timeout ends them while the inner one still works.
    const site = sites.find((one) => !/^node:|node_modules/.test(one.getFileName() ?? "node:"));
    this.#function = site && `${site.getFileName()}:${site.getEnclosingLineNumber()}:${site.getEnclosingColumnNumber()}`;
    watchSignalHandlers();
  }

  /** Returns whether this call ends the function that made an earlier one. A signal can also wake it while its work still runs. */
  ends(earlier: Caller): boolean {
    return !handlesSignals() && this.#function !== undefined && this.#function === earlier.#function;
  }
}

/** Returns whether the program has, or had, a handler for a signal that stops it. */
function handlesSignals(): boolean {
  return hasHandledSignal || SIGNALS.some((signal) => process.listenerCount(signal) > 0);
}

/** `once` removes its listener before the program continues. */
function watchSignalHandlers(): void {
  if (!isListening) {
    isListening = true;
    process.on("removeListener", (event: unknown) => (hasHandledSignal ||= SIGNALS.includes(event as string)));
  }
}
