import { setImmediate } from "node:timers";
import type { Http } from "../connection/http.js";
import { CoordinationError, ignore, UnavailableError } from "../errors.js";
import { Condition } from "../signals.js";
import { after, now } from "../time.js";
import { Fallback } from "./fallback.js";
import { type Link, Machine, TICK_MS } from "./machine.js";
import { type Carrier, type Event, isRefusal, type LeaseCall, type Response, toError } from "./messages.js";
import { Placement } from "./placement.js";
import { openSocket } from "./socket.js";
import { Ticket } from "./tickets.js";

/** An observation is confirmed after each third of this time. */
const OBSERVATION_TTL_MS = 6000;

/** Connects the session machine with its timer and its carriers. */
export class Session {
  readonly #http: Http;
  readonly #machine: Machine;
  readonly #placement: Placement;
  readonly #carriers = new Map<Link, Carrier>();
  #lastFailure = "no member has responded in time";
  #grantingLink: Link | undefined;
  #isScheduled = false;
  #stopTick: (() => void) | undefined;

  constructor(http: Http) {
    this.#http = http;
    this.#machine = new Machine(() => http.endpoints.rank(), http.attemptTimeoutMs, now, Math.random);
    this.#placement = new Placement(http, (address) => this.change().move(address));
  }

  get isConnected(): boolean {
    return this.#machine.link !== undefined;
  }

  get grantsLeases(): boolean {
    return this.isConnected && this.#machine.link === this.#grantingLink;
  }

  /** Sends a ticket to the end of its queue. */
  enter(ticket: Ticket): void {
    this.change().begin(ticket);
    this.#placement.count(ticket.key);
  }

  /**
   * Runs a call once on the current link. Returns nothing if another member may succeed.
   * @param onLate Receives the result if the signal aborts after the call was sent.
   */
  async call(call: LeaseCall, signal?: AbortSignal, onLate?: (late: Promise<Event | undefined>) => void): Promise<Event | undefined> {
    signal?.throwIfAborted();
    const [ticket, changed] = [new Ticket("", Infinity, undefined, call), new Condition()];
    ticket.onChange = () => changed.notify();
    this.change().begin(ticket);
    try {
      await this.#untilEnded(ticket, changed, signal);
    } catch (error) {
      if (onLate && (ticket.number !== 0 || ticket.result)) {
        onLate(this.#untilEnded(ticket, changed).then(() => this.#finish(ticket)).catch(ignore));
      } else {
        this.change().tickets.forget(ticket);
      }

      throw error;
    }

    return this.#finish(ticket);
  }

  /** Returns the machine for a change. All changes of one turn of the event loop share a message. */
  change(): Machine {
    if (!this.#isScheduled) {
      this.#isScheduled = true;
      setImmediate(() => this.#flush());
    }

    return this.#machine;
  }

  describeOutage(ticket: Ticket): UnavailableError {
    return new UnavailableError(ticket.failure?.message ?? this.#lastFailure);
  }

  /** Waits until a key has another mod revision. That of a missing key is 0. */
  async untilChanged(key: string, revision: bigint, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const [ticket, changed] = [new Ticket(key, OBSERVATION_TTL_MS), new Condition()];
    ticket.onChange = () => changed.notify();
    this.change().begin(ticket);
    try {
      await changed.until(() => ticket.stage === "ended" || ![undefined, Number(revision)].includes(ticket.revision), signal);
      if (ticket.stage === "ended") {
        throw ticket.failure ? toError(ticket.failure) : new CoordinationError("the client is closed");
      }
    } finally {
      this.change().tickets.forget(ticket);
    }
  }

  close(): void {
    this.#machine.stop();
    this.#flush();
  }

  #untilEnded(ticket: Ticket, changed: Condition, signal?: AbortSignal): Promise<boolean> {
    return changed.until(() => ticket.stage === "ended", signal, this.#http.requestTimeoutMs + this.#http.attemptTimeoutMs);
  }

  #finish(ticket: Ticket): Event | undefined {
    if (ticket.stage !== "ended") {
      this.change().tickets.forget(ticket);
      throw this.describeOutage(ticket);
    }

    const failure = ticket.result?.failure;
    if (failure && isRefusal(failure)) {
      throw toError(failure);
    }

    return failure ? undefined : ticket.result;
  }

  #flush(): void {
    const machine = this.#machine;
    this.#isScheduled = false;
    for (const effect of machine.effects.splice(0)) {
      if ("open" in effect) {
        this.#open(effect.open);
        continue;
      }

      this.#carriers.get(effect.close)?.close();
      this.#carriers.delete(effect.close);
      if (effect.failure) {
        this.#lastFailure = `${effect.close.address} is unavailable: ${effect.failure.message}`;
        this.#http.leave(effect.close.address);
      }
    }

    for (let request; (request = machine.takeRequest()); ) {
      this.#carriers.get(machine.link!)!.send(request);
    }

    if (machine.isAtRest) {
      this.#stopTick?.();
      this.#stopTick = undefined;
    } else {
      this.#stopTick ??= after(TICK_MS, () => {
        this.#stopTick = undefined;
        this.change().tick();
      });
    }

    this.#notify();
  }

  #open(link: Link): void {
    const { endpoints } = this.#http;
    const receive = (response: Response) => {
      this.change().receive(link, response);
      if (response.session && link === this.#machine.link) {
        this.#http.learnMembers(response.session.members);
        endpoints.current = link.address;
        this.#grantingLink = response.session.grantsLeases ? link : undefined;
      }

      this.#notify();
    };
    this.#carriers.set(link, link.isFallback ? new Fallback(this.#http, link.address, receive) : openSocket(endpoints, link, receive));
  }

  #notify(): void {
    this.#machine.renewals.ended.splice(0).forEach((lease) => lease.onEnd?.());
    this.#machine.tickets.changed.splice(0).forEach((ticket) => ticket.onChange?.());
  }
}
