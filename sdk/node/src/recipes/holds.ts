import { Socket } from "node:net";
import { clearInterval, setImmediate, setInterval } from "node:timers";
import type { Context } from "../context.js";
import { Condition, withAny } from "../signals.js";
import { within } from "../time.js";
import type { Acquisition } from "./acquisition.js";
import { type Caller, handlesSignals, watchSignalHandlers } from "./caller.js";
import { setExitHandler, settleAtExit } from "./exit.js";
import { Lock } from "./lock.js";

const IDLE_CHECK_MS = 50;

/** The locks and waits of a client, and the rule for closing it: nothing is released while its work may still run. */
export class Holds {
  readonly #locks = new Set<Lock>();
  readonly #changed = new Condition();
  readonly #onExit = () => settleAtExit(this.context, [...this.#locks]);
  #waits = 0;

  constructor(readonly context: Context) {}

  async acquire(acquisition: Acquisition, signal: AbortSignal | undefined): Promise<Lock | null> {
    const [closing, letExit] = [this.context.closing.signal, this.context.retain()];
    this.#waits++;
    watchSignalHandlers();
    try {
      const position = await (signal ? withAny([signal, closing], (any) => acquisition.run(any)) : acquisition.run(closing));
      if (!position || closing.aborted) {
        await position?.leave();
        closing.throwIfAborted();
        return null;
      }

      const lock: Lock = new Lock(position, () => {
        if (this.#locks.delete(lock) && this.#locks.size === 0) {
          setExitHandler(this.#onExit, false);
        }

        this.#changed.notify();
      });
      if (this.#locks.add(lock).size === 1) {
        setExitHandler(this.#onExit, true);
      }

      return lock;
    } finally {
      letExit();
      this.#waits--;
      this.#changed.notify();
    }
  }

  /** Signals all work, and waits for it until the stop timeout. The connection closes after the last release. */
  async close(caller: Caller): Promise<void> {
    const { context } = this;
    this.#locks.forEach((lock) => lock.stop(context.closing.signal.reason));
    this.#locks.forEach((lock) => !lock.isScoped && lock.caller && caller.ends(lock.caller) && void lock.release());

    // An empty event loop proves that no work runs, but only the second time: work can await this call, or start in `beforeExit`.
    let onEmpty!: () => void;
    const empty = new Promise<void>((resolve) => (onEmpty = resolve));
    const releaseAll = () => this.#locks.forEach((lock) => void lock.release());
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
    const timely = within(context.stopTimeoutMs, released);

    // An idle server has no work that could release a lock. Its locks stay held, and the program can continue to its exit.
    let idleChecks = 0;
    const check = setInterval(() => {
      idleChecks = [...this.#locks].every((lock) => !lock.isScoped) && this.#locks.size > 0 && isOnlyListening() ? idleChecks + 1 : 0;
      void (idleChecks > 1 && onEmpty());
    }, IDLE_CHECK_MS).unref();
    const ended = timely.then((isReleased) => (isReleased ? closed : this.#reportOverdue()));
    const isEarly = await Promise.race([empty.then(() => true), ended]).finally(() => clearInterval(check));

    // A handler can end the process by raising its signal again. No code of the client runs then.
    for (const lock of isEarly && handlesSignals() ? this.#locks : []) {
      context.warnNow(`${lock.key} stays held after the close, and expires if a signal ends the process; release it before the close`);
    }
  }

  #reportOverdue(): void {
    const outcome = "it stays held until its work releases it, or the process ends";
    for (const lock of this.#locks) {
      this.context.warnNow(`${lock.key} was not released within ${this.context.stopTimeoutMs} ms after the client was closed; ${outcome}`);
    }
  }
}

/** Returns whether the process has no timer, connection, request or child, apart from its output and an input that it does not read. */
function isOnlyListening(): boolean {
  const unread = process.stdin.readableFlowing === null ? [process.stdin] : [];
  const streams = [process.stdout, process.stderr, ...unread].filter((stream) => stream instanceof Socket);
  const others = process.getActiveResourcesInfo().filter((kind) => kind !== "TCPServerWrap");
  return others.length <= streams.length && others.every((kind) => kind === "PipeWrap" || kind === "TTYWrap");
}
