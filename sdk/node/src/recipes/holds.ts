import { setImmediate } from "node:timers";
import { BusySet } from "../collections.js";
import type { Context } from "../context.js";
import { Condition, withAny } from "../signals.js";
import { within } from "../time.js";
import type { Acquisition } from "./acquisition.js";
import type { Caller } from "./caller.js";
import { setExitHandler, settleAtExit } from "./exit.js";
import { Lock } from "./lock.js";

/** `close` waits this long for a lock without a scope. Its holder may never call `release`. */
const GRACE_MS = 100;

/** The locks and waits of a client, and the rule for closing it: nothing is released while its work may still run. */
export class Holds {
  readonly #locks = new BusySet<Lock>();
  readonly #changed = new Condition();
  readonly #onExit = () => settleAtExit(this.context, [...this.#locks]);
  #waits = 0;

  constructor(readonly context: Context) {}

  async acquire(acquisition: Acquisition, signal: AbortSignal | undefined, caller?: Caller): Promise<Lock | null> {
    const closing = this.context.closing.signal;
    const letExit = this.context.retain();
    this.#waits++;
    try {
      const position = await (signal ? withAny([signal, closing], (any) => acquisition.run(any)) : acquisition.run(closing));
      if (!position || closing.aborted) {
        await position?.leave();
        closing.throwIfAborted();
        return null;
      }

      const lock: Lock = new Lock(position, acquisition.proposal === undefined ? acquisition.maxHoldMs : undefined, () => {
        if (this.#locks.delete(lock) && this.#locks.size === 0) {
          setExitHandler(this.#onExit, false);
        }

        this.#changed.notify();
      });
      lock.caller = caller;
      if (this.#locks.add(lock).size === 1) {
        setExitHandler(this.#onExit, true);
      }

      return lock;
    } finally {
      const end = () => {
        letExit();
        this.#waits--;
        this.#changed.notify();
      };
      void (acquisition.leaving ? acquisition.leaving.then(end) : end());
    }
  }

  /** Signals all work, and waits for scopes until the stop timeout. The connection closes after the last release. */
  async close(caller: Caller): Promise<void> {
    const { context } = this;
    this.#locks.forEach((lock) => lock.stop(context.closing.signal.reason));
    this.#locks.forEach((lock) => !lock.isScoped && lock.caller && caller.ends(lock.caller) && void lock.release());

    // An empty event loop proves that no work runs, but only the second time: work can await this call, or start in `beforeExit`.
    // It proves nothing about a child after `unref`.
    const { promise: empty, resolve: onEmpty } = Promise.withResolvers<void>();
    const releaseAll = () => this.#locks.forEach((lock) => lock.jobs.hasUntrackedChildren || void lock.release());
    const resume = () => {
      onEmpty();
      setImmediate(() => this.#locks.size > 0 && process.once("beforeExit", releaseAll));
    };
    if (this.#locks.size > 0) {
      process.once("beforeExit", resume);
      setExitHandler(this.#onExit, true);
    }

    const released = this.#changed.until(() => this.#locks.size + this.#waits === 0);
    const closed = released.finally(() => process.off("beforeExit", resume).off("beforeExit", releaseAll)).then(() => context.close());
    const isSettled = () => this.#waits === 0 && ![...this.#locks].some((lock) => lock.isScoped);
    const settled = context.retaining(within(GRACE_MS, released)).then(() => this.#changed.until(isSettled));
    await Promise.race([empty, within(context.stopTimeoutMs, settled)]);
    for (const { isScoped, key } of this.#locks) {
      context.warnNow(`${key} stays held after the close, until ${isScoped ? "its work ends" : "you release it, or the process ends"}`);
    }

    await (this.#locks.size + this.#waits === 0 ? closed : undefined);
  }
}
