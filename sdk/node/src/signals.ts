import { setMaxListeners } from "node:events";
import { BusySet } from "./collections.js";
import { ignore } from "./errors.js";
import { after } from "./time.js";

/** Adding a listener to a signal takes linear time, so all waits for one signal share one. */
const listeners = new WeakMap<AbortSignal, BusySet<() => void>>();

/** Creates a controller for any number of listeners. */
export function createController(): AbortController {
  const controller = new AbortController();
  setMaxListeners(Infinity, controller.signal);
  return controller;
}

/** Calls back at the abort, or now if that has happened. Returns a function that unsubscribes. */
export function onAbort(signal: AbortSignal | undefined, callback: () => void): () => void {
  if (!signal) {
    return ignore;
  }

  if (signal.aborted) {
    callback();
    return ignore;
  }

  if (!listeners.has(signal)) {
    listeners.set(signal, new BusySet());
    signal.addEventListener("abort", () => listeners.get(signal)!.forEach((listener) => listener()), { once: true });
  }

  const all = listeners.get(signal)!.add(callback);
  return () => void all.delete(callback);
}

/** Runs work with a signal that aborts with the first of several others, or with `timedOut` after a time. */
export async function withAny<T>(
  signals: (AbortSignal | undefined)[], work: (signal: AbortSignal) => Promise<T>, timeoutMs = Infinity,
): Promise<T> {
  signals.forEach((signal) => signal?.throwIfAborted());
  const any = createController();
  const ends = [...signals.map((signal) => onAbort(signal, () => any.abort(signal!.reason))), after(timeoutMs, () => any.abort(timedOut))];
  try {
    return await work(any.signal);
  } finally {
    ends.forEach((end) => end());
  }
}

/** Returns a signal, and those that `AbortSignal.any` has combined in it. Node has them only in a private field. */
export function findSources(signal: AbortSignal): AbortSignal[] {
  const key = Object.getOwnPropertySymbols(signal).find(({ description }) => description === "kSourceSignals");
  const sources: unknown = key && Reflect.get(signal, key);
  const references = typeof sources === "object" && sources && Symbol.iterator in sources ? [...(sources as Iterable<unknown>)] : [];
  return [signal, ...references.flatMap((one) => (one as Partial<WeakRef<AbortSignal>>).deref?.() ?? [])];
}

/** Libraries wrap the reason in their own errors. */
export function isCausedBy(signal: AbortSignal | undefined, error: unknown, depth = 0): boolean {
  const { name, cause } = (error ?? {}) as Partial<Error>;
  return signal?.aborted === true
    && (error === signal.reason || (depth === 0 && name === "AbortError") || (depth < 4 && isCausedBy(signal, cause, depth + 1)));
}

export const timedOut = new Error("the time is up");

/** A condition variable. */
export class Condition {
  readonly #waiters = new Set<() => void>();

  notify(): void {
    this.#waiters.forEach((check) => check());
  }

  /** Returns true when a notification finds the predicate true, and false after the timeout. Rejects with the signal's reason. */
  until(isTrue: () => boolean, signal?: AbortSignal, timeoutMs = Infinity): Promise<boolean> {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      if (isTrue()) {
        resolve(true);
        return;
      }

      let unsubscribe: () => void = ignore;
      const end = <T>(settle: (outcome: T) => void, outcome: T) => {
        this.#waiters.delete(check);
        unsubscribe();
        stopTimer();
        settle(outcome);
      };
      const check = () => void (isTrue() && end(resolve, true));
      const stopTimer = after(timeoutMs, () => end(resolve, false));
      this.#waiters.add(check);
      unsubscribe = onAbort(signal, () => end(reject, signal!.reason));
    });
  }
}

/** Limits the number of concurrent steps, and starts them in FIFO order. */
export class Semaphore {
  readonly #waiters = new Set<() => void>();
  #free: number;

  constructor(count: number) {
    this.#free = count;
  }

  async run<T>(step: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted();
    if (this.#free > 0) {
      this.#free--;
    } else {
      let unsubscribe: () => void;
      await new Promise<void>((resolve, reject) => {
        this.#waiters.add(resolve);
        unsubscribe = onAbort(signal, () => void (this.#waiters.delete(resolve) && reject(signal!.reason)));
      }).finally(() => unsubscribe());
    }

    try {
      return await step();
    } finally {
      const [next] = this.#waiters;
      if (next) {
        this.#waiters.delete(next);
        next();
      } else {
        this.#free++;
      }
    }
  }
}
