import { type Lease, Renewals } from "./leases.js";
import {
  isDeclined, isDenied, isPasswordRejected, isRefusal, isTokenRejected, type Operation, type Response, type Status, UNAVAILABLE,
} from "./messages.js";
import { type Ticket, Tickets } from "./tickets.js";

export const TICK_MS = 50;

const TICKS_PER_TICKET_CHECK = 5;
const ATTEMPTS_MAX = 8;
const IDLE_MS = 30_000;

/** A link that fails earlier counts as a failed attempt. */
const STABLE_MS = 1000;

/** The time between two attempts to replace the fallback, for example after an upgrade of the members. */
const UPGRADE_MS = 60_000;

/** A frozen member delays a waiter's turn, but only the rare removal of a holder. */
const WAITER_PING_MS = 1000;
const HOLDER_PING_MS = 6000;

const SILENT: Status = { code: UNAVAILABLE, message: "no response in time" };

/** One connection, from the attempt to open it. */
export interface Link {
  readonly address: string;
  /** Whether it uses HTTP calls, because the member or a balancer has refused the WebSocket. */
  readonly isFallback: boolean;
  /** Whether it would only replace a link that works. */
  readonly isOptional: boolean;
  /** Empty to sign in with the password. */
  readonly token: string;
  /** Timeouts count ticks, so a blocked event loop does not look like a frozen member. */
  ticks: number;
}

export type Effect = { open: Link } | { close: Link; failure: Status | undefined };

/**
 * The session of a client, as a pure state machine without a timer or a connection; see docs/reference/sessions.md. It follows
 * SessionMachine.cs, and replays the same scenarios. A late link stays open until another member has responded, because a slow cluster
 * looks like a frozen member.
 */
export class Machine {
  readonly effects: Effect[] = [];
  readonly renewals: Renewals;
  readonly tickets: Tickets;
  link: Link | undefined;
  token = "";
  readonly #attempts = new Set<Link>();
  readonly #tried = new Set<string>();
  #avoided: string | undefined;
  #hasFailed = false;
  #rounds = 0;
  #declines = 0;
  #nextAttemptAt = -Infinity;
  #rejection: { status: Status; pauseMs: number; until: number } | undefined;
  #ticks = 0;
  #idleMs = 0;
  #silentMs = 0;
  #pingMs: number | undefined;
  #isPingDue = false;
  #areTicketsLate = false;

  constructor(readonly rank: () => string[], readonly attemptMs: number, readonly now: () => number, readonly random: () => number) {
    this.renewals = new Renewals(attemptMs);
    this.tickets = new Tickets(attemptMs);
  }

  get isAtRest(): boolean {
    return this.#isIdle && !this.link && this.#attempts.size === 0;
  }

  get isWorking(): boolean {
    return this.link !== undefined && !this.renewals.isLate && !this.#areTicketsLate && (this.#pingMs ?? 0) <= this.attemptMs / 3;
  }

  get #isIdle(): boolean {
    return this.renewals.leases.size + this.tickets.open.size === 0;
  }

  keep(lease: Lease): void {
    // The grant shows that the password works again.
    this.#rejection = undefined;
    this.renewals.add(lease);
    this.#failOver();
  }

  drop(lease: Lease): void {
    this.renewals.leases.delete(lease);
  }

  begin(ticket: Ticket): void {
    this.tickets.begin(ticket);
    if (!this.link && this.#rejection && this.now() < this.#rejection.until) {
      this.tickets.refuse(ticket, this.#rejection.status);
    }

    this.#failOver();
  }

  /** Tries another member. The current link stays until that one has responded. */
  move(address: string): void {
    if (this.isWorking && !this.link!.isFallback && this.link!.address !== address && this.#attempts.size === 0) {
      this.#open(address, false, true);
    }
  }

  /** Returns the next message for the link. One without operations is a ping. */
  takeRequest(): Operation[] | undefined {
    if (this.#isPingDue) {
      this.#isPingDue = false;
      return [];
    }

    const operations = this.link && this.tickets.takeOperations(this.now(), this.link.isFallback);
    return operations?.length ? operations : undefined;
  }

  /** Handles a message. The first one of an attempt makes it the link. */
  receive(link: Link, response: Response): void {
    if (link !== this.link && !this.#attempts.has(link)) {
      return;
    }

    // An open link cannot send a new token.
    const rejected = response.events.find((event) => !link.isFallback && event.failure && isTokenRejected(event.failure));
    const failure = response.end ?? rejected?.failure;
    if (failure) {
      this.#fail(link, failure);
      return;
    }

    if (link !== this.link) {
      this.#adopt(link);
    }

    const now = this.now();
    this.token = response.session?.token || this.token;
    [this.#silentMs, this.#pingMs] = [0, undefined];
    for (const event of response.events) {
      const lease = this.tickets.receive(event, now);
      if (lease) {
        this.renewals.receive(lease, event, now);
      }
    }
  }

  tick(): void {
    this.#idleMs = this.#isIdle ? this.#idleMs + TICK_MS : 0;
    [...this.#attempts].filter((attempt) => ++attempt.ticks * TICK_MS > this.attemptMs).forEach((attempt) => this.#fail(attempt, SILENT));
    if (++this.#ticks % TICKS_PER_TICKET_CHECK === 0) {
      this.#areTicketsLate = this.tickets.tick(this.now());
      this.#ping(TICKS_PER_TICKET_CHECK * TICK_MS);
    }

    this.#beat();
    if (this.#idleMs > IDLE_MS) {
      this.#closeAll();
    } else if (this.isWorking) {
      this.#settle(this.link!);
    }

    this.#failOver();
  }

  stop(): void {
    this.renewals.leases.clear();
    this.tickets.open.forEach((ticket) => this.tickets.forget(ticket));
    this.#closeAll();
  }

  #beat(): void {
    const due = this.renewals.takeDue(this.now(), this.link !== undefined);
    if (due.length > 0) {
      this.tickets.beat(due, this.now());
    }
  }

  #ping(elapsedMs: number): void {
    if (this.#pingMs !== undefined) {
      this.#pingMs += elapsedMs;
    } else if (this.link && (this.#silentMs += elapsedMs) >= WAITER_PING_MS) {
      if (this.#silentMs >= HOLDER_PING_MS || [...this.tickets.open].some((ticket) => ticket.stage === "waiting")) {
        [this.#isPingDue, this.#pingMs] = [true, 0];
      }
    }
  }

  #fail(link: Link, status: Status): void {
    // Only the response to a hello without a token decides about access.
    const canRetry = isDenied(status) && (link === this.link || link.token !== "");
    const isOptional = link.isOptional && link !== this.link;
    const isDeclinedByAll = isDeclined(status) && ++this.#declines >= this.rank().length;
    const fallsBack = !link.isFallback && !isOptional && !isDenied(status) && (isRefusal(status) || isDeclinedByAll);
    this.#close(link, canRetry || fallsBack || isOptional ? undefined : status);
    if (fallsBack) {
      this.#open(link.address, true);
      return;
    }

    [this.#avoided, this.#hasFailed, this.#nextAttemptAt] = [link.address, true, -Infinity];
    if (canRetry) {
      this.token = "";
    } else if (isDenied(status) && !isOptional) {
      // Members delay all sign-ins of an address that fails often.
      const pauseMs = isPasswordRejected(status) ? Math.min(2 * (this.#rejection?.pauseMs ?? 500), 30_000) : 1000;
      this.#rejection = { status, pauseMs, until: this.now() + pauseMs };
      this.#closeAll();
      this.tickets.open.forEach((ticket) => this.tickets.refuse(ticket, status));
    }

    this.#failOver();
  }

  /** Attempts overlap, so silent members cost a part of the remaining lease time. One address can be a balancer, and gets several. */
  #failOver(): void {
    if (this.isWorking || this.#isIdle || this.#attempts.size >= ATTEMPTS_MAX) {
      return;
    }

    const now = this.now();
    if (now < Math.max(this.#nextAttemptAt, this.#rejection?.until ?? -Infinity)) {
      return;
    }

    const addresses = this.rank();
    const patienceMs = [...this.renewals.leases].reduce((least, lease) => Math.min(least, lease.remainingMs(now) / 8), this.attemptMs / 3);
    const hasFailed = this.#hasFailed;
    this.#hasFailed = false;
    if (addresses.every((address) => this.#tried.has(address))) {
      this.#tried.clear();
      if (hasFailed) {
        this.#nextAttemptAt = now + Math.min(TICK_MS * 2 ** this.#rounds++, 500, patienceMs) * (1 - this.random() / 2);
        return;
      }
    }

    const untried = addresses.filter((address) => !this.#tried.has(address));
    const next = untried.find((address) => address !== this.#avoided) ?? untried[0]!;
    this.#tried.add(next);
    this.#nextAttemptAt = now + Math.max(TICK_MS, patienceMs);
    this.#open(next, false);
  }

  #settle(link: Link): void {
    this.#attempts.forEach((attempt) => attempt.isOptional || this.#close(attempt));
    const ageMs = ++link.ticks * TICK_MS;
    if (ageMs >= STABLE_MS) {
      this.#tried.clear();
      [this.#avoided, this.#rounds, this.#declines, this.#hasFailed, this.#nextAttemptAt] = [link.address, 0, 0, false, -Infinity];
    }

    if (link.isFallback && ageMs % UPGRADE_MS === 0) {
      this.#open(link.address, false, true);
    }
  }

  #adopt(link: Link): void {
    this.#attempts.delete(link);
    if (this.link) {
      this.#close(this.link, this.isWorking ? undefined : SILENT);
    }

    this.#closeAll();
    [this.link, link.ticks, this.#rejection] = [link, 0, undefined];
    this.renewals.restart(false);
    this.#beat();
  }

  #open(address: string, isFallback: boolean, isOptional = false): void {
    const link = { address, isFallback, isOptional, token: this.token, ticks: 0 };
    this.#attempts.add(link);
    this.effects.push({ open: link });
  }

  #close(link: Link, failure?: Status): void {
    this.effects.push({ close: link, failure });
    this.#attempts.delete(link);
    if (link === this.link) {
      const wasLate = !this.isWorking;
      [this.link, this.#areTicketsLate, this.#isPingDue, this.#pingMs] = [undefined, false, false, undefined];
      this.tickets.disconnect(wasLate);
      this.renewals.restart(wasLate);
    }
  }

  #closeAll(): void {
    [...this.#attempts, this.link].forEach((link) => link && this.#close(link));
  }
}
