// Programs for release 0.3 release by closing the client. That is safe only if the holder itself calls `close`, at its own end.
const SIGNALS = ["SIGTERM", "SIGINT"];

let hasHandledSignal = false;
let isListening = false;

/** The application's function that calls a method of the client. */
export class Caller {
  /** V8 resolves the frames of an error when they are first read, which only a close does. `captureStackTrace` is slower. */
  readonly #trace: Error | undefined;

  constructor(readonly method: string) {
    watchSignalHandlers();

    // The capture costs a tenth of a busy client's rate, and no close uses it once the program handles signals.
    this.#trace = handlesSignals() ? undefined : new Error();
  }

  /** Returns whether this call ends the function that made an earlier one. A signal can also wake it while its work still runs. */
  ends(earlier: Caller): boolean {
    const own = this.#findFunction();
    return !handlesSignals() && own !== undefined && own === earlier.#findFunction();
  }

  /** Outer functions prove nothing: requests share them, and a timeout ends them while the inner one still works. */
  #findFunction(): string | undefined {
    const formatter = setStackFormatter(keepSites);
    const sites = this.#trace?.stack as unknown;
    setStackFormatter(formatter);
    const frames: NodeJS.CallSite[] = Array.isArray(sites) ? sites : [];
    const method = frames.findIndex((one) => one.getFunctionName() === this.method);
    const site = method < 0 ? undefined : frames.slice(method + 1).find((one) => !/^node:|node_modules/.test(one.getFileName() ?? "node:"));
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
