// Programs for release 0.3 release by closing the client. That is safe only if the holder itself calls `close`, at its own end.
const SIGNALS = ["SIGTERM", "SIGINT"];

let hasHandledSignal = false;
let isListening = false;

/** The application's function that calls a method of the client. */
export class Caller {
  /** V8 resolves its frames when it is first read. Only a close needs that. */
  readonly #trace = { stack: [] as NodeJS.CallSite[] };

  constructor(method: (...values: never[]) => unknown) {
    // Each further frame makes the capture slower, so this uses no callback.
    const formatter = setStackFormatter(keepSites);
    Error.captureStackTrace(this.#trace, method);
    setStackFormatter(formatter);
    watchSignalHandlers();
  }

  /** Returns whether this call ends the function that made an earlier one. A signal can also wake it while its work still runs. */
  ends(earlier: Caller): boolean {
    const own = this.#findFunction();
    return !handlesSignals() && own !== undefined && own === earlier.#findFunction();
  }

  /** Outer functions prove nothing: requests share them, and a timeout ends them while the inner one still works. */
  #findFunction(): string | undefined {
    const formatter = setStackFormatter(keepSites);
    const sites = this.#trace.stack;
    setStackFormatter(formatter);
    const site = Array.isArray(sites) ? sites.find((one) => !/^node:|node_modules/.test(one.getFileName() ?? "node:")) : undefined;
    return site && `${site.getFileName()}:${site.getEnclosingLineNumber()}:${site.getEnclosingColumnNumber()}`;
  }
}

/** Returns the previous formatter. */
function setStackFormatter(formatter: unknown): unknown {
  const { prepareStackTrace } = Error;
  Reflect.set(Error, "prepareStackTrace", formatter);
  return prepareStackTrace;
}

/** With this formatter, a stack consists of call sites, instead of text. */
function keepSites(_: Error, sites: unknown): unknown {
  return sites;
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
