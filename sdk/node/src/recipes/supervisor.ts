import { isCreatedAt, put } from "../connection/store.js";
import { ignore, LockLostError } from "../errors.js";
import { after, now } from "../time.js";
import type { Lock } from "./lock.js";

/** Shorter holds cost no second write. */
const DESCRIBED_AFTER_MS = 1000;

/** Publishes the time of an acquisition, by which the doctor finds stuck locks, and signals work that exceeds its maximum hold time. */
export class Supervisor {
  readonly #acquiredAt = Date.now();
  readonly #stopDescription = after(DESCRIBED_AFTER_MS, () => this.#describe());
  readonly #deadline: number | undefined;
  #stopLimit: (() => void) | undefined;

  constructor(readonly lock: Lock, readonly maxHoldMs: number | undefined) {
    if (maxHoldMs !== undefined) {
      this.#deadline = now() + maxHoldMs;
      lock.jobs.deadline.blockLimit = { time: this.#deadline, reason: `it has exceeded its maxHoldMs of ${maxHoldMs}` };
      this.#checkAt(this.#deadline);
    }
  }

  /** Sets the lock's `overdue`. No timer does that while the event loop is blocked. */
  checkLimit(): void {
    const { lock } = this;
    if (this.#deadline !== undefined && now() >= this.#deadline && !lock.overdue && lock.remainingMs > 0) {
      lock.overdue = new LockLostError(`${lock.key} has exceeded its maxHoldMs of ${this.maxHoldMs}; it stays held until its work ends`);
      lock.position.lease.ending ??= { reason: "failed", detail: "it exceeded its maximum hold time" };
      lock.stop(lock.overdue);
      lock.position.context.warn(lock.overdue.message);
    }
  }

  stop(): void {
    this.#stopDescription();
    this.#stopLimit?.();
  }

  /** A timer can fire early. */
  #checkAt(deadline: number): void {
    this.#stopLimit = after(deadline - now(), () => (now() < deadline ? this.#checkAt(deadline) : this.checkLimit()));
  }

  #describe(): void {
    const { lock, maxHoldMs } = this;
    const { context, lease, described: own } = lock.position;
    const maxHoldSeconds = maxHoldMs === Infinity ? -1 : maxHoldMs && maxHoldMs / 1000;
    const value = JSON.stringify({ ...JSON.parse(own.value), acquired: new Date(this.#acquiredAt), maxHoldSeconds });
    const write = () => context.store.commit([isCreatedAt(lock.key, lock.fencingToken)], [put(own.key, value, lease.id)]);
    context.descriptions.run(async () => lock.remainingMs > 0 && write()).catch(ignore);
  }
}
