import { segment } from "./connection/http.js";
import { type ClientOptions, Context } from "./context.js";
import { CoordinationError, LockBusyError } from "./errors.js";
import { Acquisition, type CampaignOptions, type LockOptions } from "./recipes/acquisition.js";
import { Caller } from "./recipes/caller.js";
import { type Instance, readFirst, readService, Service } from "./recipes/discovery.js";
import { expectInFlow, runInFlow } from "./recipes/flow.js";
import { findHolder, type LockHolder, nameCandidate } from "./recipes/holder.js";
import { Holds } from "./recipes/holds.js";
import type { Lock } from "./recipes/lock.js";
import { type InstanceOptions, Registration } from "./recipes/registration.js";
import { type LeaderOptions, runAsLeader, runUnder, type Work } from "./recipes/work.js";
import type { HolderResponse } from "./session/fallback.js";
import { onAbort, withAny } from "./signals.js";

/** The leader of an election. */
export interface Holder {
  value: string;
  fencingToken: bigint;
}

/** A client of a cluster. All its locks, leaderships and registrations share one session, so create one client per process. */
export class Client implements AsyncDisposable {
  readonly #context: Context;
  readonly #holds: Holds;
  readonly #registrations = new Set<Registration>();
  readonly #services = new Map<string, Service>();
  #closed: Promise<void> | undefined;

  /** Sends no request. */
  constructor(options: ClientOptions) {
    this.#context = new Context(options);
    this.#holds = new Holds(this.#context);
  }

  /** Runs work under a lock, and releases it when the work has ended. Rejects with a LockLostError if it was lost before that. */
  async withLock<T>(name: string, work: Work<T>, options: LockOptions & { waitMs?: number } = {}): Promise<T> {
    checkWork(work);
    const lock = await this.#acquire(name, undefined, options.waitMs ?? Infinity, options);
    if (!lock) {
      throw new LockBusyError(`${name} is still held after ${options.waitMs} ms`);
    }

    return runUnder(lock, () => runInFlow(lock, work), options.signal);
  }

  /** Waits in FIFO order until the lock is acquired. It is `locks/NAME` in etcdctl. */
  async lock(name: string, options: LockOptions = {}): Promise<Lock> {
    return (await expectInFlow(this.#acquire(name, undefined, Infinity, options, new Caller("lock"))))!;
  }

  /** Acquires the lock if it becomes available within `waitMs` (0). Returns null if another process still holds it. */
  async tryLock(name: string, options: LockOptions & { waitMs?: number } = {}): Promise<Lock | null> {
    return expectInFlow(this.#acquire(name, undefined, options.waitMs ?? 0, options, new Caller("tryLock")));
  }

  /** Returns the holder of a lock, or null. The lock can have another holder when the call returns. */
  async holder(name: string, options: { signal?: AbortSignal } = {}): Promise<LockHolder | null> {
    return this.#run(options.signal, (signal) => findHolder(this.#context, name, signal));
  }

  /**
   * Runs work whenever this process leads, and resigns when it has ended. Work that was signalled or has failed starts again with the
   * next leadership. Resolves when the work returns by itself, the signal aborts, or the client closes.
   */
  async runAsLeader(name: string, work: Work<unknown>, options: LeaderOptions = {}): Promise<void> {
    checkWork(work);
    const { registration, value = registration?.id ?? nameCandidate() } = options;
    const campaign = (signal: AbortSignal) => this.campaign(name, value, { ...options, signal });
    const lead = (leadership: Lock) => runInFlow(leadership, work);
    const signals = [options.signal, this.#context.closing.signal, registration?.closing];
    if (!signals.some((signal) => signal?.aborted)) {
      await withAny(signals, (signal) => runAsLeader(this.#context, name, campaign, lead, registration, signal));
    }
  }

  /** Waits until this process leads. Others see the value. The election is `elections/NAME` in etcdctl. */
  async campaign(name: string, value: string, options: CampaignOptions = {}): Promise<Lock> {
    if (typeof (value ?? "") !== "string") {
      throw new TypeError("the value of a candidate must be a string");
    }

    return (await this.#acquire(name, value ?? "", Infinity, options, new Caller("campaign")))!;
  }

  /** Returns the leader of an election, or null. */
  async leader(name: string, options: { signal?: AbortSignal } = {}): Promise<Holder | null> {
    const path = `/v1/elections/${segment(name)}`;
    const { holder } = await this.#run(options.signal, (any) => this.#context.http.call<HolderResponse>({ method: "GET", path }, any));
    return holder ? { value: holder.value, fencingToken: BigInt(holder.fencing_token) } : null;
  }

  /** Yields the leader (or null), and then each change. It waits through outages, and can skip a leader that is quickly replaced. */
  async *observe(name: string, options: { signal?: AbortSignal } = {}): AsyncGenerator<Holder | null, never> {
    let known: Holder | null | undefined;
    segment(name);
    const stop = new AbortController();
    const ends = [options.signal, this.#context.closing.signal].map((signal) => onAbort(signal, () => stop.abort(signal!.reason)));
    const leaders = this.#context.watcher.follow([`elections/${name}/`], () => this.leader(name, options), stop.signal);
    try {
      for (;;) {
        const { value: leader } = await this.#context.retaining(leaders.next());
        if (known === undefined || leader?.fencingToken !== known?.fencingToken || leader?.value !== known?.value) {
          yield (known = leader);
        }
      }
    } finally {
      ends.forEach((end) => end());
      await leaders.return(undefined as never);
    }
  }

  /** Keeps an instance registered until the result or the client is closed. During an outage it returns, and registers later. */
  async register(service: string, instance: InstanceOptions): Promise<Registration> {
    if (this.#closed) {
      throw new CoordinationError("the client is closed");
    }

    const registration: Registration = new Registration(this.#context, service, instance, () => this.#registrations.delete(registration));
    this.#registrations.add(registration);
    await registration.start();
    return registration;
  }

  /** Reads the instances of a service that accept work, with their effective weights. */
  async instances(service: string, options: { signal?: AbortSignal } = {}): Promise<Instance[]> {
    return (await this.#run(options.signal, (signal) => readService(this.#context, service, signal))).instances;
  }

  /** Returns the client's watched copy of a service. Only the first call for a name waits. During an outage, a new copy is empty. */
  async discover(service: string, options: { signal?: AbortSignal } = {}): Promise<Service> {
    if (!this.#services.has(service)) {
      const first = await this.#run(options.signal, (signal) => readFirst(this.#context, service, signal));
      this.#services.set(service, this.#services.get(service) ?? new Service(this.#context, service, first));
    }

    return this.#services.get(service)!;
  }

  /**
   * Drains all instances, cancels all waits, and signals the work under all locks. It then waits up to `stopTimeoutMs` for the scopes
   * to end. It releases only the locks that the calling function has acquired itself, and only if the program handles no stop signal.
   */
  close(): Promise<void> {
    return (this.#closed ??= this.#close(new Caller("close")));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(caller: Caller): Promise<void> {
    // The last requests of an instance can still need locks.
    await Promise.all([...this.#registrations].map((registration) => registration.close()));
    this.#context.closing.abort(new CoordinationError("the client is closed"));
    await this.#holds.close(caller);
  }

  #acquire(name: string, value: string | undefined, waitMs: number, options: LockOptions, caller?: Caller): Promise<Lock | null> {
    return this.#holds.acquire(new Acquisition(this.#context, name, value, waitMs, options), options.signal, caller);
  }

  #run<T>(signal: AbortSignal | undefined, call: (signal: AbortSignal) => Promise<T>): Promise<T> {
    return this.#context.retaining(withAny([signal, this.#context.closing.signal], call));
  }
}

function checkWork(work: unknown): void {
  if (typeof work !== "function") {
    throw new TypeError("the second argument must be the work, as a function; options follow it");
  }
}
