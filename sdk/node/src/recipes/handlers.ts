// A program that handles a signal can raise it again after the close. Its locks then expire, so `close` warns about them.
const SIGNALS = ["SIGTERM", "SIGINT", "SIGHUP", "SIGQUIT"];

let hasHandledSignal = false;
let isListening = false;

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
