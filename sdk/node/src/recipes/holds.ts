import type { Context } from "../context.js";
import { Condition, withAny } from "../signals.js";
import { within } from "../time.js";
import type { Acquisition } from "./acquisition.js";
import { Lock } from "./lock.js";

/** The locks and waits of a client, and the rule for closing it: nothing is released while its work may still run. */
export class Holds {
  readonly #locks = new Set<Lock>();
  readonly #changed = new Condition();
  #waits = 0;

  constructor(readonly context: Context) {}

  async acquire(acquisition: Acquisition, signal: AbortSignal | undefined): Promise<Lock | null> {
    const [closing, letExit] = [this.context.closing.signal, this.context.retain()];
    this.#waits++;
    try {
      const position = await (signal ? withAny([signal, closing], (any) => acquisition.run(any)) : acquisition.run(closing));
      if (!position || closing.aborted) {
        await position?.leave();
        closing.throwIfAborted();
        return null;
      }

      const lock: Lock = new Lock(position, () => {
        this.#locks.delete(lock);
        this.#changed.notify();
      });
      this.#locks.add(lock);
      return lock;
    } finally {
      letExit();
      this.#waits--;
      this.#changed.notify();
    }
  }

  /** Signals all work, and waits for it until the stop timeout. The connection closes after the last release. */
  async close(): Promise<void> {
    const { context } = this;
    this.#locks.forEach((lock) => lock.stop(context.closing.signal.reason));

    // An empty event loop proves that no work runs.
    const releaseAll = () => this.#locks.forEach((lock) => void lock.release());
    if (this.#locks.size > 0) {
      process.once("beforeExit", releaseAll);
    }

    const released = this.#changed.until(() => this.#locks.size + this.#waits === 0).finally(() => process.off("beforeExit", releaseAll));
    const closed = released.then(() => context.close());
    if (await within(context.stopTimeoutMs, released)) {
      return closed;
    }

    for (const lock of this.#locks) {
      const outcome = lock.isScoped ? "it stays held until its work ends" : "it is left to expire";
      context.warn(`${lock.key} was not released within ${context.stopTimeoutMs} ms after the client was closed; ${outcome}`);
      if (!lock.isScoped) {
        lock.position.lose("the client was closed before the lock was released");
      }
    }
  }
}
