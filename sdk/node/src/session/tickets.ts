import { BusyMap, BusySet } from "../collections.js";
import { getPatienceMs, type Lease } from "./leases.js";
import { type Acquire, type Event, isDenied, isRefusal, Kind, type LeaseCall, type Operation, type Status } from "./messages.js";

const OPERATIONS_MAX = 128;

/** A request ends after this many characters of keys and values. It then stays below the member's limit of 512 KiB. */
const TEXT_MAX = 32 * 1024;

/** A member stops reading at 2,048 running steps, and renewals must still get through. */
const UNANSWERED_MAX = 1024;
const CONFIRMATIONS_MAX = 256;

export type End = "busy" | "lost" | "unconfirmed" | "released" | "refused" | "forgotten" | "answered";

/** One position in a queue, from its entry to its release; or one attempt of a call; or, without either, the observation of a key. */
export class Ticket {
  stage: "entering" | "waiting" | "holding" | "releasing" | "ended" = "entering";
  end: End | undefined;
  failure: Status | undefined;
  result: Event | undefined;
  token = 0n;
  isDelayed = false;
  /** The mod revision of an observed key; 0 if it does not exist. */
  revision: number | undefined;
  /** Whether an attempt without a known outcome can still create the key. Only a revocation of the lease then leaves the queue. */
  mayArriveLate = false;
  /** The number of its operation on the current link; 0 for none. */
  number = 0;
  /** The acquisition that its release ends. */
  releasedNumber = 0;
  /** The time since which the current link owes it a response. */
  askedAt = Infinity;
  confirmedAt = 0;
  /** A confirmation from outside the session. A response to an earlier request does not undo it. */
  confirmedAsideAt = -Infinity;
  lateLinks = 0;
  onChange: (() => void) | undefined;
  /** It must not call the machine. */
  onExtend: (() => void) | undefined;

  constructor(readonly key: string, readonly ttlMs: number, readonly acquire?: Acquire, readonly call?: LeaseCall) {}
}

/** The part of the session machine that numbers operations, repeats them on each new link, and ends unconfirmed holds. */
export class Tickets {
  readonly open = new BusySet<Ticket>();
  /** The owner takes these. */
  readonly changed: Ticket[] = [];
  readonly #unsent = new BusySet<Ticket>();
  readonly #sent = new BusyMap<number, Ticket>();
  readonly #unanswered = new BusySet<Ticket>();
  readonly #failed = new Set<Ticket>();
  readonly #unsentRenewals = new Set<Lease>();
  readonly #sentRenewals = new Map<number, Lease>();
  readonly #forgotten = new Set<number>();

  /** Those of locks, and those of observations, which must not delay them from a partition without a majority. */
  readonly #confirmations = [0, 1].map(() => ({ due: new Set<Ticket>(), sent: new Set<Ticket>() }));
  #lastNumber = 0;

  constructor(readonly attemptMs: number) {}

  begin(ticket: Ticket): void {
    this.open.add(ticket);
    this.#unsent.add(ticket);
  }

  /** Begins to delete the key. Returns false if the owner must revoke the lease instead. */
  tryRelease(ticket: Ticket): boolean {
    if (ticket.stage === "ended" || ticket.token === 0n || ticket.mayArriveLate) {
      return false;
    }

    [ticket.stage, ticket.releasedNumber, ticket.askedAt] = ["releasing", ticket.number, Infinity];
    this.#detach(ticket);
    this.#unsent.add(ticket);
    return true;
  }

  /** Ends a ticket without deleting its key. */
  forget(ticket: Ticket, end: End = "forgotten"): void {
    if (ticket.stage !== "ended") {
      if (ticket.number !== 0) {
        this.#forgotten.add(ticket.number);
      }

      this.#end(ticket, end);
    }
  }

  refuse(ticket: Ticket, failure: Status): void {
    ticket.failure = failure;
    this.#end(ticket, ticket.stage === "holding" ? "unconfirmed" : "refused");
  }

  /** Renews leases ahead of all other operations, and confirms their keys. */
  beat(leases: Lease[], now: number): void {
    const ids = new Set(leases.map((lease) => lease.id));
    leases.forEach((lease) => this.#unsentRenewals.add(lease));
    this.open.forEach((ticket) => ticket.acquire && ids.has(ticket.acquire.leaseId) && ticket.confirmedAt < now && this.#confirm(ticket));
  }

  /** Called when the link has ended. Its member may still run the operations that it has received. */
  disconnect(wasLate: boolean): void {
    for (const ticket of this.open) {
      ticket.mayArriveLate ||= ticket.number !== 0 && ticket.token === 0n;
      ticket.lateLinks += Number(wasLate && ticket.askedAt !== Infinity);
      [ticket.releasedNumber, ticket.askedAt] = [0, Infinity];
      this.#detach(ticket);
      this.#unsent.add(ticket);
      if (ticket.call) {
        this.#end(ticket, "forgotten");
      }
    }

    [this.#forgotten, this.#unsentRenewals, this.#sentRenewals].forEach((pending) => pending.clear());
  }

  takeOperations(now: number, isFallback: boolean): Operation[] {
    const operations: Operation[] = [];
    let textLength = 0;
    const take = <T>(queue: Set<T> | BusySet<T>, room: number, describe: (item: T, number: number) => Operation) => {
      for (const item of queue) {
        if (operations.length === OPERATIONS_MAX || textLength > TEXT_MAX || room-- <= 0) {
          return;
        }

        queue.delete(item);
        operations.push(describe(item, ++this.#lastNumber));
      }
    };
    take(this.#unsentRenewals, Infinity, (lease, number) => {
      this.#sentRenewals.set(number, lease);
      return { number, renew: { leaseId: lease.id } };
    });
    for (const { due, sent } of this.#confirmations) {
      take(due, CONFIRMATIONS_MAX - sent.size, (ticket, number) => {
        sent.add(ticket);
        ticket.askedAt = now;
        return { number, confirm: { operation: ticket.number } };
      });
    }

    take(this.#forgotten, Infinity, (acquisition, number) => ({ number, release: { acquisition } }));

    // The fallback runs few calls at a time, so a long queue would look like a frozen member.
    take(this.#unsent, (isFallback ? 16 : UNANSWERED_MAX) - this.#unanswered.size, (ticket, number) => {
      ticket.mayArriveLate ||= isFallback;
      textLength += ticket.key.length + (ticket.acquire?.value?.length ?? 0);
      return this.#send(ticket, number, now);
    });
    return operations;
  }

  /** Handles an event. Returns the lease if it is the result of a renewal. */
  receive(event: Event, now: number): Lease | undefined {
    const ticket = this.#sent.get(event.number);
    const lease = this.#sentRenewals.get(event.number);
    this.#sentRenewals.delete(event.number);
    if (ticket && !this.#expire(ticket, now)) {
      ticket.token = event.fencingToken || ticket.token;
      if (ticket.call) {
        ticket.result = event;
        this.#end(ticket, "answered");
      } else if (event.failure) {
        this.#fail(ticket, event.failure);
      } else {
        this.#advance(ticket, event, now);
      }
    }

    return lease;
  }

  /** Ends and confirms tickets by their age, and retries failed ones. Returns whether the link is late. */
  tick(now: number): boolean {
    let isLate = false;
    for (const ticket of this.open) {
      if (!this.#expire(ticket, now) && now - ticket.confirmedAt > ticket.ttlMs / 3 + 250) {
        this.#confirm(ticket);
      }

      const patienceMs = getPatienceMs(ticket.stage === "holding" ? ticket.ttlMs : Infinity, this.attemptMs, ticket.lateLinks);
      isLate ||= (ticket.acquire ?? ticket.call) !== undefined && now - ticket.askedAt > patienceMs;
    }

    this.#failed.forEach((ticket) => this.#unsent.add(ticket));
    this.#failed.clear();
    return isLate;
  }

  #expire(ticket: Ticket, now: number): boolean {
    if (ticket.stage === "holding" && now - ticket.confirmedAt > ticket.ttlMs) {
      this.forget(ticket, "unconfirmed");
    }

    return ticket.stage === "ended";
  }

  #confirmationsOf(ticket: Ticket): { due: Set<Ticket>; sent: Set<Ticket> } {
    return this.#confirmations[ticket.acquire ? 0 : 1]!;
  }

  #confirm(ticket: Ticket): void {
    const { due, sent } = this.#confirmationsOf(ticket);
    if (ticket.number !== 0 && !sent.has(ticket) && !this.#unanswered.has(ticket)) {
      due.add(ticket);
    }
  }

  #send(ticket: Ticket, number: number, now: number): Operation {
    const { key, acquire, token: fencingToken } = ticket;
    ticket.number = number;
    ticket.askedAt = Math.min(ticket.askedAt, now);
    this.#sent.set(number, ticket);
    this.#unanswered.add(ticket);
    if (!acquire) {
      return { number, ...(ticket.call ?? { observe: { key } }) };
    }

    return ticket.stage === "releasing"
      ? { number, release: { acquisition: ticket.releasedNumber, key, fencingToken } }
      : { number, acquire: fencingToken ? { ...acquire, fencingToken, isGranted: ticket.stage === "holding" } : acquire };
  }

  #advance(ticket: Ticket, event: Event, now: number): void {
    // Like a renewal, the confirmation of a hold counts from its request.
    ticket.confirmedAt = ticket.stage === "holding" ? Math.max(ticket.confirmedAsideAt, Math.min(ticket.askedAt, now)) : now;
    ticket.onExtend?.();
    if (this.#unanswered.delete(ticket) || (event.kind === Kind.Confirmed && this.#confirmationsOf(ticket).sent.delete(ticket))) {
      ticket.askedAt = Infinity;
      ticket.lateLinks = 0;
    }

    if (event.kind === Kind.Busy || event.kind === Kind.Lost || event.kind === Kind.Released) {
      this.#end(ticket, event.kind === Kind.Busy ? "busy" : event.kind === Kind.Lost ? "lost" : "released");
    } else if (event.kind === Kind.Changed) {
      ticket.revision = event.revision ?? 0;
      this.changed.push(ticket);
    } else if (event.kind !== Kind.Confirmed && ticket.stage !== "holding") {
      ticket.stage = event.kind === Kind.Granted ? "holding" : "waiting";
      ticket.isDelayed = event.isDelayed === true;
      this.changed.push(ticket);
    }
  }

  /** A limit on requests does not end a hold or an observation. */
  #fail(ticket: Ticket, failure: Status): void {
    if (isDenied(failure) || (isRefusal(failure) && ticket.acquire && ticket.stage !== "holding")) {
      this.refuse(ticket, failure);
    } else {
      ticket.failure = failure;
      ticket.mayArriveLate ||= ticket.token === 0n;
      this.#detach(ticket);
      this.#failed.add(ticket);
    }
  }

  #end(ticket: Ticket, end: End): void {
    ticket.stage = "ended";
    ticket.end = end;
    this.#detach(ticket);
    this.open.delete(ticket);
    this.changed.push(ticket);
  }

  #detach(ticket: Ticket): void {
    const { due, sent } = this.#confirmationsOf(ticket);
    this.#unsent.delete(ticket);
    this.#unanswered.delete(ticket);
    this.#failed.delete(ticket);
    due.delete(ticket);
    sent.delete(ticket);
    this.#sent.delete(ticket.number);
    ticket.number = 0;
  }
}
