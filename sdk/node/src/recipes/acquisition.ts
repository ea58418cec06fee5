import { segment } from "../connection/http.js";
import { put } from "../connection/store.js";
import { type Context, TTL_MS_MAX } from "../context.js";
import { hasStatus, ignore, RefusedError, UnavailableError } from "../errors.js";
import type { Lease } from "../session/leases.js";
import { toError } from "../session/messages.js";
import { timedOut, withAny } from "../signals.js";
import { backoffMs, checkMs, now, pause, within } from "../time.js";
import { awaitDelay, writeMarker } from "./delay.js";
import { findHolds } from "./flow.js";
import { describeProcess } from "./holder.js";
import { Position } from "./position.js";
import { followSuccession, publishPriority } from "./succession.js";

const ENTRY_STEPS = 20;

/** The limits of the HTTP API. A member ends the whole session for an operation that is too large. */
const NAME_LENGTH_MAX = 255;
const VALUE_BYTES_MAX = 4096;

export interface AcquireOptions {
  /** Cancels the wait and leaves the queue. In `withLock` and `runAsLeader`, it also signals the running work. */
  signal?: AbortSignal;
  /** Overrides the client's TTL. */
  ttlMs?: number;
}

export interface LockOptions extends AcquireOptions {
  /** The time for which the lock stays unavailable if this holder is lost without releasing it. The default is 0. */
  lockDelayMs?: number;
  /** The time after which the work is signalled. The lock stays held until it ends. `Infinity` means that the lock is to be kept. */
  maxHoldMs?: number;
}

export interface CampaignOptions extends AcquireOptions {
  /** Of the waiting candidates, the one with the highest priority leads next. The default is 0. */
  priority?: number;
}

/** One wait for a lock or, with a proposal, for a leadership. It starts again at the end of the queue when it loses its position. */
export class Acquisition {
  readonly maxHoldMs: number | undefined;
  /** Set when it has given up. It ends when the key has left the queue, which can be after the end of `run`. */
  leaving: Promise<void> | undefined;
  readonly #name: string;
  readonly #queue: string;
  readonly #grant: string;
  readonly #ttlMs: number;
  readonly #delayMs: number;
  readonly #priority: number;
  readonly #deadline: number;
  readonly #holds = findHolds();
  #namesMarker: boolean;
  #hasWaited = false;

  constructor(
    readonly context: Context, name: string, readonly proposal: string | undefined, waitMs: number, options: LockOptions & CampaignOptions,
  ) {
    const isLock = (this.#namesMarker = proposal === undefined);
    const prefix = isLock ? "locks/" : "elections/";
    segment(name);
    checkLengths(name, proposal ?? "");
    this.#name = prefix + name;
    this.#queue = `${this.#name}/`;
    this.#grant = `${isLock ? "lock" : "campaign"} ${name}`;
    this.#ttlMs = checkMs("ttlMs", options.ttlMs ?? context.ttlMs, 1000, TTL_MS_MAX);
    this.#delayMs = checkMs("lockDelayMs", options.lockDelayMs ?? 0, 0, TTL_MS_MAX);
    this.maxHoldMs = options.maxHoldMs === undefined ? undefined : checkMs("maxHoldMs", options.maxHoldMs, 1);
    this.#deadline = now() + checkMs("waitMs", waitMs, -Infinity);
    this.#priority = Number(options.priority ?? 0);
    if ((this.#priority | 0) !== this.#priority) {
      throw new RangeError(`priority is ${options.priority}; give a whole number of up to 32 bits`);
    }

    if (name.startsWith(prefix)) {
      throw new RefusedError(400, `name: begins with ${prefix}, which the client adds; leave it out`);
    }
  }

  /** Returns null if another process still holds the lock when the time is up. */
  async run(signal: AbortSignal): Promise<Position | null> {
    const began = now();
    for (let failures = 0; ; failures++) {
      let position: Position | undefined;
      try {
        signal.throwIfAborted();
        const spare = this.proposal === undefined ? this.context.leases.takeSpare(this.#ttlMs, this.#queue) : undefined;
        position = this.#createPosition(spare ?? (await this.context.leases.grant(this.#ttlMs, signal)));
        const isHeld = await this.#wait(position, signal);
        signal.throwIfAborted();
        if (position.check() > 0) {
          return isHeld ? position : await this.#giveUp(position).then(() => null);
        }

        if (position.ticket.end === "refused") {
          throw toError(position.ticket.failure!);
        }

        // The lease has expired during an outage.
        if (!this.context.session.isConnected && now() - began >= this.context.http.requestTimeoutMs) {
          throw this.context.session.describeOutage(position.ticket);
        }
      } catch (error) {
        if (signal.aborted || !this.#prepareRetry(error, position)) {
          await (error instanceof UnavailableError ? void position?.leave() : position && this.#giveUp(position));
          const advice = `an application needs the grant '${this.#grant}'`;
          const lacksGrant = hasStatus(error, 403) && (error as Error).message.endsWith("permission denied");
          throw lacksGrant ? new RefusedError(403, `${(error as Error).message}; ${advice}`) : error;
        }
      }

      const left = position?.leave();
      await (this.context.session.isConnected ? left : undefined);
      await pause(this.#hasWaited && position?.ticket.token ? 0 : backoffMs(failures), signal);
    }
  }

  /** During an outage, the caller does not wait for a failover. */
  async #giveUp(position: Position): Promise<void> {
    await within(this.context.http.attemptTimeoutMs / 3, (this.leaving = position.leave()));
  }

  #createPosition(lease: Lease): Position {
    const queue = this.#queue;
    const value = this.proposal ?? describeProcess(this.#holds);
    const delayMarker = this.#namesMarker ? `${this.#name}.delay` : "";
    const spareTtlMs = this.proposal === undefined ? this.#ttlMs : undefined;
    const acquire = { key: queue + lease.hexId, value, leaseId: lease.id, queue, delayMarker, isTry: now() >= this.#deadline };
    return new Position(this.context, lease, acquire, spareTtlMs);
  }

  async #wait(position: Position, signal: AbortSignal): Promise<boolean> {
    const { session, http, store } = this.context;
    const { ticket, changed, lease } = position;
    if (this.proposal !== undefined && this.#priority !== 0) {
      await publishPriority(position, this.#name, this.#priority, signal);
    }

    if (position.check() === 0) {
      return false;
    }

    session.enter(ticket);

    // The time is counted in steps, so that a blocked event loop does not look like an outage.
    const stepMs = (http.requestTimeoutMs + http.attemptTimeoutMs) / ENTRY_STEPS;
    for (let steps = 1; !(await changed.until(() => ticket.stage !== "entering", signal, stepMs)); steps++) {
      if (steps === ENTRY_STEPS) {
        throw session.describeOutage(ticket);
      }
    }

    if (this.proposal !== undefined && ticket.stage !== "ended") {
      const { key, value } = (position.described = { key: `${this.#name}.holders/${lease.hexId}`, value: describeProcess() });
      position.description = store.commit([], [put(key, value, lease.id)]).catch(ignore);
      void followSuccession(position, this.#name);
    }

    if (ticket.stage === "waiting") {
      this.#hasWaited = true;
      if (!(await changed.until(() => ticket.stage !== "waiting", signal, this.#deadline - now())) && !session.isConnected) {
        throw session.describeOutage(ticket);
      }
    }

    const needsMarker = this.proposal === undefined && (ticket.isDelayed || !this.#namesMarker || this.#delayMs > 0);
    return ticket.stage === "holding" && (!needsMarker || withAny([signal, position.ended], (any) => this.#passDelay(position, any)));
  }

  async #passDelay(position: Position, signal: AbortSignal): Promise<boolean> {
    const marker = `${this.#name}.delay`;
    try {
      await (position.ticket.isDelayed || !this.#namesMarker ? awaitDelay(this.context, marker, this.#deadline, signal) : undefined);
    } catch (error) {
      if (error === timedOut) {
        return false;
      }

      throw error;
    }

    await (this.#delayMs > 0 ? writeMarker(position, marker, this.#delayMs, signal) : undefined);
    return true;
  }

  /** Returns whether another attempt can succeed. */
  #prepareRetry(error: unknown, position: Position | undefined): boolean {
    if (position?.ticket.end === "refused" && this.#namesMarker && hasStatus(error, 400, 403)) {
      // The marker can lack the queue's permission, or be in another partition.
      this.#namesMarker = false;
      return true;
    }

    if (error instanceof UnavailableError) {
      return this.#hasWaited && now() < this.#deadline;
    }

    // The lease has ended, or a restore has brought back its key.
    return position !== undefined && (error instanceof RefusedError ? hasStatus(error, 404, 409) : position.loss !== undefined);
  }
}

function checkLengths(name: string, value: string): void {
  if (name.length > NAME_LENGTH_MAX) {
    throw new RefusedError(400, `name: is longer than ${NAME_LENGTH_MAX} characters`);
  }

  if (Buffer.byteLength(value) > VALUE_BYTES_MAX) {
    throw new RefusedError(400, `value: is longer than ${VALUE_BYTES_MAX} bytes`);
  }
}
