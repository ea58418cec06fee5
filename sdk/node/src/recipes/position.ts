import { isCreatedAt, remove } from "../connection/store.js";
import type { Context } from "../context.js";
import { ignore } from "../errors.js";
import type { Lease } from "../session/leases.js";
import type { Acquire } from "../session/messages.js";
import { Ticket } from "../session/tickets.js";
import { Condition, createController } from "../signals.js";
import { now, within } from "../time.js";

/** A leader that ends at once waits this long for its description, so that the timeline names its process. */
const DESCRIPTION_MS = 250;

/** A key in the queue of a lock or election, with its lease. */
export class Position {
  readonly ticket: Ticket;
  readonly changed = new Condition();
  /** The reason why it may no longer be in the queue. */
  loss: string | undefined;
  /** Whether it was lost before its deadline. The next holder can then run already. */
  isRemoved = false;
  onLoss: (() => void) | undefined;
  /** The delay marker that this holder has written. */
  marker: string | undefined;
  /** The time for which the next holder waits after a loss. */
  delayMs = 0;
  /** The key and value that describe its process. A candidate has a second key for that. */
  described: { key: string; value: string };
  /** The write of a candidate's description. It never rejects. */
  description: Promise<unknown> | undefined;
  #lostAt = Infinity;
  #ended: AbortController | undefined;
  #handover: AbortController | undefined;
  #leaving: Promise<void> | undefined;

  /** @param spareTtlMs The TTL for which the next lock can reuse the lease; none if it has other keys. */
  constructor(readonly context: Context, readonly lease: Lease, acquire: Acquire, readonly spareTtlMs: number | undefined) {
    this.ticket = new Ticket(acquire.key, lease.ttlMs, acquire);
    this.described = acquire;
    this.ticket.onChange = lease.onEnd = () => {
      this.check();
      this.changed.notify();
    };
  }

  /** Aborts at a loss, and when it leaves the queue. */
  get ended(): AbortSignal {
    this.#ended ??= createController();
    if (this.loss || this.#leaving) {
      this.#ended.abort();
    }

    return this.#ended.signal;
  }

  get handover(): AbortController {
    return (this.#handover ??= new AbortController());
  }

  /** The time of its loss, unless it is renewed before. */
  get deadline(): number {
    const { ticket, lease } = this;
    return Math.min(this.#lostAt, lease.validUntil, ticket.stage === "holding" ? ticket.confirmedAt + ticket.ttlMs : Infinity);
  }

  /** Returns the remaining time. It reads the clock, so it is also right directly after a pause of the process. */
  check(): number {
    if (this.loss || this.#leaving) {
      return 0;
    }

    const { ticket, lease } = this;
    const time = now();
    const remainingMs = Math.min(lease.remainingMs(time), this.deadline - time);
    if (remainingMs > 0 && (ticket.stage !== "ended" || ticket.end === "busy")) {
      return remainingMs;
    }

    lease.ending ??= ticket.stage === "holding" && !lease.cause ? { reason: "expired" } : undefined;
    const problem = ticket.end === "lost" ? "was removed" : `was not confirmed: ${ticket.failure?.message ?? "no response in time"}`;
    this.lose(lease.cause ?? `the key ${ticket.key} ${problem}`);
    return 0;
  }

  /** Takes over a renewal that the guard has sent at this time. The guard has also confirmed the key. */
  extend(sentAt: number): void {
    const { lease, ticket } = this;
    ticket.confirmedAt = ticket.confirmedAsideAt = Math.max(ticket.confirmedAt, sentAt);
    lease.extend(sentAt);
  }

  /** Stops the renewals. The key stays until it expires or its owner leaves, because work may still run. */
  lose(reason: string, time = now()): void {
    if (!this.loss && !this.#leaving) {
      this.loss = reason;
      this.isRemoved = time < this.deadline;
      this.#lostAt = Math.min(time, this.deadline);
      this.context.session.change().drop(this.lease);
      this.context.session.change().tickets.forget(this.ticket);
      this.#ended?.abort();
      this.changed.notify();
      this.onLoss?.();
    }
  }

  /** Deletes the key. It never rejects. */
  leave(): Promise<void> {
    this.#leaving ??= this.#leave();
    this.#ended?.abort();
    return this.#leaving;
  }

  async #leave(): Promise<void> {
    const { ticket, lease, spareTtlMs, context: { session, leases, store, http } } = this;
    const patienceMs = 2 * http.attemptTimeoutMs;
    let isLate = false;
    if (this.description && ticket.stage === "holding") {
      await within(DESCRIPTION_MS, this.description);
    }

    // A lost holder leaves its marker, so the lock delay applies. An abnormal ending leaves the key to the revocation.
    if (this.marker && !this.loss) {
      const keys = lease.ending ? [this.marker] : [ticket.key, this.marker];
      const deletion = store.commit([isCreatedAt(ticket.key, ticket.token)], keys.map(remove));
      isLate = !(await within(patienceMs, deletion.catch(ignore)));
    } else if (!lease.ending && session.change().tickets.tryRelease(ticket)) {
      isLate = !(await this.changed.until(() => ticket.stage === "ended", undefined, patienceMs));
    }

    session.change().tickets.forget(ticket);
    if (spareTtlMs && !this.loss && !ticket.mayArriveLate && (ticket.end === "released" || ticket.end === "busy")) {
      leases.addSpare(lease, spareTtlMs, ticket.acquire!.queue);
    } else {
      const revocation = leases.revoke(lease);
      await (isLate ? undefined : revocation);
    }
  }
}
