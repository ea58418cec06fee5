// Programs for release 0.3 resign by closing the client. That is safe only if the code that has led calls `close`, at its own end.
const SIGNALS = ["SIGTERM", "SIGINT", "SIGHUP", "SIGQUIT"];

let hasHandledSignal = false;
let isListening = false;

/** The application's functions that call or await a method of the client. */
export class Caller {
  readonly #functions: string[];

  constructor(method: (...values: never[]) => unknown) {
    const [trace, { prepareStackTrace }] = [{ stack: [] as NodeJS.CallSite[] }, Error];
    Reflect.set(Error, "prepareStackTrace", (_: Error, sites: unknown) => sites);
    Error.captureStackTrace(trace, method);
    const sites = Array.isArray(trace.stack) ? trace.stack : [];
    Reflect.set(Error, "prepareStackTrace", prepareStackTrace);

    // `Promise.all` can end while the call's function still runs.
    const combinator = sites.findIndex((site) => typeof site.getPromiseIndex() === "number");
    this.#functions = sites
      .slice(0, combinator < 0 ? undefined : combinator)
      .filter((site) => !/^node:|node_modules/.test(site.getFileName() ?? "node:"))
      .map((site) => `${site.getFileName()}:${site.getEnclosingLineNumber()}:${site.getEnclosingColumnNumber()}`);
    watchSignalHandlers();
  }

  /**
   * Returns whether this call ends the code that made an earlier one. Only the direct caller counts, because requests share their outer
   * functions. A signal can also wake that code while its work still runs.
   */
  ends(earlier: Caller): boolean {
    return !handlesSignals() && this.#functions.slice(0, 1).some((one) => earlier.#functions.includes(one));
  }
}

/** Returns whether the program has, or had, a handler for a signal that stops it. */
export function handlesSignals(): boolean {
  return hasHandledSignal || SIGNALS.some((signal) => process.listenerCount(signal) > 0);
}

/** `once` removes its listener before the program continues. */
export function watchSignalHandlers(): void {
  if (!isListening) {
    isListening = true;
    process.on("removeListener", (event: unknown) => (hasHandledSignal ||= SIGNALS.includes(event as string)));
  }
}
