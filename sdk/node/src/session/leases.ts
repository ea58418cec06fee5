import { type Event, isDenied } from "./messages.js";

/** The part of the TTL that the client relies on. The rest allows for clocks that run at different rates. */
export const TRUSTED_SHARE = 0.9;

/** More than any store writes. A restore skips a thousand revisions per millisecond. */
const REVISIONS_PER_MS_MAX = 500;

/** Why a lease is revoked, for the timelines of its keys. Members of release 0.3 ignore it. */
export interface Ending {
  reason: "failed" | "crashed" | "expired";
  detail?: string;
}

/** Returns the time for a response. A request that was late on other links gets more, because the cluster is probably slow. */
export function getPatienceMs(ttlMs: number, attemptMs: number, lateLinks: number): number {
  return lateLinks === 0 ? Math.min(ttlMs / 6, attemptMs) : attemptMs * 2 ** Math.min(lateLinks - 1, 3);
}

/** A lease with its deadline, which counts from the sending of the last successful request. An ended lease stays ended. */
export class Lease {
  /** Its id as the last part of a key. */
  readonly hexId: string;
  /** The reason for its end. */
  cause: string | undefined;
  /** Set if its end is no ordinary release. */
  ending: Ending | undefined;
  validUntil: number;
  dueAt: number;
  sentAt: number | undefined;
  lateAt = Infinity;
  lateLinks = 0;
  /** Whether it has had keys that were deleted. A restore can bring those back, and so ends the lease. */
  isReused = false;
  store: { clusterId: bigint | undefined; raftTerm: number | undefined; revision: number } | undefined;
  /** The time that renewals from outside the session have added since the last own one. */
  asideMs = 0;
  onEnd: (() => void) | undefined;
  /** It must not call the machine. */
  onExtend: (() => void) | undefined;

  constructor(readonly id: bigint, readonly ttlMs: number, sentAt: number) {
    this.hexId = id.toString(16);
    this.validUntil = sentAt + ttlMs * TRUSTED_SHARE;
    this.dueAt = sentAt + ttlMs / 3;
  }

  /** Takes over a renewal from outside the session. */
  extend(sentAt: number): void {
    const addedMs = sentAt + this.ttlMs * TRUSTED_SHARE - this.validUntil;
    if (addedMs > 0) {
      this.validUntil += addedMs;
      this.asideMs += addedMs;
      this.onExtend?.();
    }
  }

  remainingMs(now: number): number {
    if (now >= this.validUntil && this.cause === undefined) {
      this.cause = "no member confirmed a renewal of the session in time";
      this.ending ??= { reason: "expired" };
    }

    return this.cause === undefined ? this.validUntil - now : 0;
  }
}

/** The part of the session machine that decides which renewals are due or late, and which leases have ended. */
export class Renewals {
  readonly leases = new Set<Lease>();
  /** The owner takes these. */
  readonly ended: Lease[] = [];
  isLate = false;
  #nextAt = Infinity;

  constructor(readonly attemptMs: number) {}

  add(lease: Lease): void {
    this.leases.add(lease);
    this.#nextAt = Math.min(this.#nextAt, lease.dueAt);
  }

  /** Called when the link has changed. Renewals without a result are due immediately. */
  restart(wasLate: boolean): void {
    for (const lease of this.leases) {
      if (lease.lateAt !== Infinity) {
        lease.lateLinks += Number(wasLate);
        [lease.dueAt, lease.sentAt, lease.lateAt] = [-Infinity, undefined, Infinity];
      }
    }

    [this.#nextAt, this.isLate] = [-Infinity, false];
  }

  /** Returns the leases to renew, including those that are due soon, because batches cost less. */
  takeDue(now: number, isConnected: boolean): Lease[] {
    if (now < this.#nextAt) {
      return [];
    }

    const live = [...this.leases].filter((lease) => this.#check(lease, now));
    const idle = live.filter((lease) => isConnected && lease.sentAt === undefined);
    const due = idle.some((lease) => lease.dueAt <= now) ? idle.filter((lease) => lease.dueAt <= now + lease.ttlMs / 12) : [];
    for (const lease of due) {
      [lease.sentAt, lease.dueAt] = [now, now + lease.ttlMs / 3];
      lease.lateAt = Math.min(lease.lateAt, now + getPatienceMs(lease.ttlMs, this.attemptMs, lease.lateLinks));
    }

    this.isLate = live.some((lease) => lease.lateAt <= now);
    this.#nextAt = live.reduce((next, lease) => Math.min(next, lease.dueAt, lease.lateAt, lease.validUntil), Infinity);
    return due;
  }

  receive(lease: Lease, event: Event, now: number): void {
    const { sentAt } = lease;
    if (sentAt === undefined || !this.leases.has(lease) || !this.#check(lease, now)) {
      return;
    }

    lease.sentAt = undefined;
    if (event.failure) {
      // A denial is no fault of the member.
      [lease.dueAt, lease.lateAt] = isDenied(event.failure) ? [now + 1000, Infinity] : [now + 100, lease.lateAt];
      this.add(lease);
    } else if (!event.ttl || event.ttl < 0) {
      lease.cause = "the session has expired or was revoked";
    } else if (updateStore(lease, event) && lease.isReused) {
      lease.cause = "the cluster was restored";
    } else {
      const validUntil = Math.max(sentAt + event.ttl * 1000 * TRUSTED_SHARE, lease.asideMs > 0 ? lease.validUntil : -Infinity);
      lease.asideMs = validUntil > lease.validUntil ? 0 : lease.asideMs;
      [lease.validUntil, lease.lateAt, lease.lateLinks] = [validUntil, Infinity, 0];
      lease.onExtend?.();
    }

    this.#check(lease, now);
  }

  #check(lease: Lease, now: number): boolean {
    if (lease.remainingMs(now) === 0 && this.leases.delete(lease)) {
      this.ended.push(lease);
    }

    return lease.cause === undefined;
  }
}

/** Returns whether the store was restored since the last renewal. A lower revision means nothing, because members can lag. */
function updateStore(lease: Lease, { clusterId, raftTerm, revision }: Event): boolean {
  const known = lease.store;
  if (!revision) {
    return false;
  }

  lease.store = { clusterId, raftTerm, revision: Math.max(revision, known?.revision ?? 0) };
  if (known === undefined) {
    return false;
  }

  // Joining a partition also skips revisions, but keeps the term.
  const isSameTerm = !!raftTerm && raftTerm === known.raftTerm;
  return clusterId !== known.clusterId || (!isSameTerm && revision - known.revision > (lease.ttlMs + lease.asideMs) * REVISIONS_PER_MS_MAX);
}
