import { randomUUID } from "node:crypto";
import { setMaxListeners } from "node:events";
import { hostname } from "node:os";
import { CoordinationError, hasStatus, UnavailableError } from "./errors.js";
import { Lock, nextHolder, type HolderResponse } from "./lock.js";
import { Registration, type Instance, type InstanceOptions } from "./registration.js";
import { Session } from "./session.js";
import { withAny } from "./signals.js";
import { duration, Moment } from "./time.js";
import { POLL_MS, segment, Transport, type ConnectionOptions } from "./transport.js";

export interface ClientOptions extends ConnectionOptions {
  /** The time after which the locks and instances of a crashed process are removed. The default is 15 seconds. */
  ttlMs?: number;
}

export interface AcquireOptions {
  /** Cancels the wait and leaves the queue. It has no effect on a lock that is already held. */
  signal?: AbortSignal;
  /** Overrides the client's TTL. */
  ttlMs?: number;
}

/** The leader of an election. */
export interface Holder {
  value: string;
  fencingToken: bigint;
}

/**
 * A client of a cluster. Each lock, leadership and registration has its own session, and ending that session releases it. So no delayed
 * request can acquire a lock again, and a cancelled wait leaves nothing behind.
 */
export class Client implements AsyncDisposable {
  readonly #transport: Transport;
  readonly #ttlMs: number;
  readonly #closed = new AbortController();
  readonly #sessions = new Set<Session>();
  readonly #registrations = new Set<Registration>();

  /** Sends no request. */
  constructor(options: ClientOptions) {
    this.#transport = new Transport(options);
    this.#ttlMs = options.ttlMs ?? 15_000;
    setMaxListeners(0, this.#closed.signal);
  }

  /** Waits in FIFO order until the lock is acquired. It is `locks/NAME` in etcdctl. */
  async lock(name: string, options: AcquireOptions = {}): Promise<Lock> {
    return (await this.#acquire(`/v1/locks/${segment(name)}`, "acquire", describeProcess(), Infinity, options))!;
  }

  /** Acquires the lock if it becomes available within `waitMs` (0). Returns null if another process still holds it. */
  async tryLock(name: string, options: AcquireOptions & { waitMs?: number } = {}): Promise<Lock | null> {
    const path = `/v1/locks/${segment(name)}`;
    const waitMs = options.waitMs ?? 0;

    // A failed try needs no session, so it writes nothing.
    const isHeld = waitMs <= 0 && (await this.#get<HolderResponse>(path, options.signal)).holder;
    return isHeld ? null : this.#acquire(path, "acquire", describeProcess(), waitMs, options);
  }

  /** Waits in FIFO order until this process leads. Others see the value. The election is `elections/NAME` in etcdctl. */
  async campaign(name: string, value: string, options: AcquireOptions = {}): Promise<Lock> {
    return (await this.#acquire(`/v1/elections/${segment(name)}`, "campaign", value, Infinity, options))!;
  }

  /** Returns the leader of an election, or null. */
  async leader(name: string, options: { signal?: AbortSignal } = {}): Promise<Holder | null> {
    return toHolder(await this.#get(`/v1/elections/${segment(name)}`, options.signal));
  }

  /** Yields the leader (or null), and then each change. It waits through outages, and can skip a leader that is quickly replaced. */
  async *observe(name: string, options: { signal?: AbortSignal } = {}): AsyncGenerator<Holder | null, never> {
    let known = await this.leader(name, options);
    yield known;
    for (;;) {
      const request = nextHolder(`/v1/elections/${segment(name)}`, known?.fencingToken ?? 0n);
      const leader = await this.#cancellable(options.signal, (signal) => this.#transport.call<HolderResponse>(request, signal)).then(
        toHolder,
        (error: unknown) => (error instanceof UnavailableError ? known : Promise.reject(error)),
      );
      if (leader?.fencingToken !== known?.fencingToken || leader?.value !== known?.value) {
        known = leader;
        yield known;
      }
    }
  }

  /** Registers an instance of a service, and keeps it registered until the result or the client is closed. */
  async register(service: string, instance: InstanceOptions): Promise<Registration> {
    this.#closed.signal.throwIfAborted();
    const { id = `${hostname()}-${randomUUID().slice(0, 8)}`, ...fields } = instance;
    if ([fields.port, fields.weight].some(Number.isNaN)) {
      // JSON would send null, which stands for the default.
      throw new RangeError("The port or the weight of the instance is NaN. Give a number.");
    }

    const path = `/v1/services/${segment(service)}/instances/${segment(id)}`;
    const registration = new Registration(this.#transport, path, id, fields, this.#ttlMs);
    this.#registrations.add(registration);
    registration.closed.addEventListener("abort", () => void registration.close().then(() => this.#registrations.delete(registration)));
    try {
      await registration.start();
      return registration;
    } catch (error) {
      await registration.close();
      throw error;
    }
  }

  /** Returns the instances of a service that accept work. */
  async instances(service: string, options: { signal?: AbortSignal } = {}): Promise<Instance[]> {
    return (await this.#get<{ instances: Instance[] }>(`/v1/services/${segment(service)}`, options.signal)).instances;
  }

  /** Cancels all waits, releases all locks and removes all instances. */
  async close(): Promise<void> {
    this.#closed.abort(new CoordinationError("the client is closed"));
    await Promise.all([...[...this.#sessions].map((one) => one.end()), ...[...this.#registrations].map((one) => one.close())]);
    this.#transport.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #cancellable<T>(signal: AbortSignal | undefined, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    return withAny([signal, this.#closed.signal], work);
  }

  #get<T>(path: string, signal: AbortSignal | undefined): Promise<T> {
    return this.#cancellable(signal, (any) => this.#transport.call<T>({ method: "GET", path }, any));
  }

  /** Starts again at the end of the queue when the session is lost during the wait. */
  #acquire(path: string, action: string, value: string, waitMs: number, options: AcquireOptions): Promise<Lock | null> {
    const began = new Moment();
    return this.#cancellable(options.signal, async (signal) => {
      for (;;) {
        const session = await Session.open(this.#transport, options.ttlMs ?? this.#ttlMs, signal);
        this.#sessions.add(session);
        try {
          const response = await withAny([signal, session.signal], (any) =>
            this.#wait(path, action, { lease_id: session.id, value }, () => waitMs - began.elapsedMs, any),
          );
          signal.throwIfAborted();
          if (response && session.remainingMs > 0) {
            return new Lock(this.#transport, session, path, response, () => this.#end(session));
          }

          await this.#end(session);
          if (!response) {
            return null;
          }
        } catch (error) {
          const isLost = !signal.aborted && (session.signal.aborted || hasStatus(error, 404));
          await this.#end(session);
          if (!isLost) {
            throw error;
          }
        }
      }
    });
  }

  /** Returns null if another session holds the lock when the time is up. */
  async #wait(
    path: string, action: string, fields: object, remainingMs: () => number, signal: AbortSignal,
  ): Promise<HolderResponse | null> {
    for (let wasUserRejected = false; ; ) {
      try {
        return await this.#transport.retry(() => {
          const waitMs = Math.max(0, Math.min(remainingMs(), POLL_MS));
          const body = { ...fields, wait: duration(waitMs), keep_position: waitMs > 0 };
          return this.#transport.send<HolderResponse>({ method: "POST", path: `${path}/${action}`, body, waitMs, probe: path }, signal);
        }, signal);
      } catch (error) {
        const isHeld = hasStatus(error, 409);
        if (isHeld && remainingMs() <= 0) {
          return null;
        }

        // A change of the users can outdate the sign-in of a long wait, so only a second 401 is definite.
        const signsInAgain = hasStatus(error, 401) && !wasUserRejected;
        wasUserRejected = hasStatus(error, 401);

        // An outage ends the wait only when the time is up, or the session is lost.
        if (!isHeld && !signsInAgain && !(error instanceof UnavailableError && remainingMs() > 0)) {
          throw error;
        }
      }
    }
  }

  async #end(session: Session): Promise<void> {
    await session.end();
    this.#sessions.delete(session);
  }
}

function toHolder({ holder }: HolderResponse): Holder | null {
  return holder ? { value: holder.value, fencingToken: BigInt(holder.fencing_token) } : null;
}

/** The value of a lock's key, which `coordctl locks` and the console show. */
function describeProcess(): string {
  return JSON.stringify({ host: hostname(), process: process.title, pid: process.pid, since: new Date().toISOString() });
}
