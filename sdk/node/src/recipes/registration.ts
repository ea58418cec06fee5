import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { segment } from "../connection/http.js";
import { type Entry, fieldsOf, isUnchanged, put } from "../connection/store.js";
import type { Context } from "../context.js";
import { CoordinationError, ignore, RefusedError } from "../errors.js";
import type { Lease } from "../session/leases.js";
import { Condition, createController, onAbort, withAny } from "../signals.js";
import { backoffMs, checkMs, now, pause, within } from "../time.js";
import type { Instance } from "./discovery.js";
import type { Lock } from "./lock.js";

const DRAIN_REPORTS = "services-proxies-draining/";

/** A proxy that takes longer than its report lives is cut off. */
const REPORT_TTL_MS = 5000;

/** The time in which callers learn that a leader has withdrawn. */
const NOTICE_MS = 100;

/** A closing leader keeps its leadership this long for its last requests, as in .NET. */
const REQUESTS_MS = 2000;

/** An instance to register. The default id is the host name with a random suffix. */
export type InstanceOptions = Pick<Instance, "address"> & Partial<Instance> & {
  /** The time for which a closing instance stays registered as draining, for callers without a proxy. The default is 500. */
  drainMs?: number;
  /** The longest wait after that for the last requests of the proxies. The default is 15 seconds. */
  drainTimeoutMs?: number;
};

/** Keeps an instance in the registry. It registers the instance again when its lease was lost or its key was deleted. */
export class Registration implements AsyncDisposable {
  readonly id: string;
  readonly #context: Context;
  readonly #name: string;
  readonly #path: string;
  readonly #fields: object;
  readonly #drainMs: number;
  readonly #drainTimeoutMs: number;
  readonly #onClosed: () => void;
  readonly #changed = new Condition();
  readonly #closing = createController();
  readonly #stop = createController();

  /** The fields that this process changes. All others stay as they are stored, so the changes of an operator survive. */
  readonly #wanted: { election?: string; leaderToken?: number; draining?: true } = {};
  #stored: Record<string, unknown> | undefined;
  /** An operator's drain, which outlives the registration. Only a candidate reads it. */
  #drainMark: Entry | undefined;
  #outdated = new AbortController();
  #unusable = createController();
  #lease: Lease | undefined;
  #formerLeases: Lease[] = [];
  /** A restore can bring back its key with any earlier lease. */
  readonly #leaseIds = new Set([0n]);
  #hasRegistered = false;
  #isStarting = true;
  #failure: unknown;
  #kept: Promise<void> | undefined;
  #closed: Promise<void> | undefined;

  /** @internal */
  constructor(context: Context, service: string, options: InstanceOptions, onClosed: () => void) {
    const { id = `${hostname()}-${randomUUID().slice(0, 8)}`, drainMs = 500, drainTimeoutMs = 15_000, ...fields } = options;
    if ([fields.port, fields.weight].some(Number.isNaN)) {
      // JSON would send null, which stands for the default.
      throw new RangeError("The port or the weight of the instance is NaN. Give a number.");
    }

    this.id = id;
    this.#context = context;
    this.#name = `${service}/${id}`;
    this.#path = `/v1/services/${segment(service)}/instances/${segment(id)}`;
    this.#fields = JSON.parse(JSON.stringify(fields));
    this.#drainMs = checkMs("drainMs", drainMs);
    this.#drainTimeoutMs = checkMs("drainTimeoutMs", drainTimeoutMs);
    this.#onClosed = onClosed;
  }

  /** Whether the instance is in the registry, as far as this process knows. */
  get isRegistered(): boolean {
    return this.#stored !== undefined && (this.#lease?.remainingMs(now()) ?? 0) > 0;
  }

  /** @internal */
  get closing(): AbortSignal {
    return this.#closing.signal;
  }

  /** @internal Rejects if a member refuses the instance. During an outage it returns, and the instance is registered later. */
  async start(): Promise<void> {
    this.#kept = this.#context.retaining(this.#keep());
    const isDecided = () => this.isRegistered || this.#failure instanceof RefusedError;
    if (!(await this.#changed.until(isDecided, this.closing, this.#context.http.requestTimeoutMs))) {
      this.#context.warn(`no member has responded yet; ${this.#name} is registered as soon as one does`, this.#failure);
    } else if (!this.isRegistered) {
      const refusal = this.#failure;
      await this.close();
      throw refusal;
    }

    this.#isStarting = false;
  }

  /** Makes this instance the leader of its service, until the leadership's signal aborts. */
  async announce(leadership: Lock): Promise<void> {
    // A blocked instance expires, and must not keep another one from leading.
    leadership.jobs.deadline.blockLimit = { time: 0, reason: "an instance must not block; await an asynchronous command instead" };
    const leaderToken = Number(leadership.fencingToken);
    const written = this.#change({ election: leadership.key.slice(0, leadership.key.lastIndexOf("/")), leaderToken });
    onAbort(leadership.signal, () => {
      if (this.#wanted.leaderToken === leaderToken) {
        const withdrawn = this.#change({ leaderToken: undefined }).then(() => pause(NOTICE_MS));
        leadership.beforeRelease.push(() => withdrawn, () => within(REQUESTS_MS, this.#closed ?? withdrawn));
      }
    });
    await written;
  }

  /** @internal Waits until the instance can be a candidate. Returns a signal that aborts when it no longer can. */
  async untilUsable(election: string, signal: AbortSignal): Promise<AbortSignal> {
    if ((this.#wanted.election ?? election) !== election) {
      throw new RangeError(`${this.#name} already announces ${this.#wanted.election}; pass the registration to only one election`);
    }

    void this.#change({ election });
    await this.#changed.until(() => this.#stored?.election !== undefined && !this.#unusable.signal.aborted, signal);
    return this.#unusable.signal;
  }

  /** Drains and removes the instance. Stop serving requests afterwards. It never rejects: without a response, the instance expires. */
  close(): Promise<void> {
    this.#closed ??= this.#context.retaining(this.#drain()).finally(this.#onClosed);
    this.#closing.abort(new CoordinationError("the registration is closed"));
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #isWritten(stored: Record<string, unknown> | undefined): boolean {
    return Object.entries(this.#wanted).every(([name, value]) => stored?.[name] === value);
  }

  /** Returns whether the change was stored in time. Otherwise that continues in the background. */
  #change(fields: { election?: string; leaderToken?: number; draining?: true }): Promise<boolean> {
    Object.assign(this.#wanted, fields);
    this.#outdated.abort();
    return this.#changed.until(() => !this.#stored || this.#isWritten(this.#stored), undefined, 2 * this.#context.http.attemptTimeoutMs);
  }

  async #keep(): Promise<void> {
    const [{ warn }, stop] = [this.#context, this.#stop.signal];
    for (let failures = 0, hasWarned = false; !stop.aborted; ) {
      const outdated = (this.#outdated = new AbortController()).signal;
      try {
        const entry = await this.#reconcile(stop);
        [failures, hasWarned] = [0, false];
        await (entry && withAny([stop, outdated], (any) => this.#untilChanged(entry, any)));
      } catch (error) {
        if (!stop.aborted && error !== outdated.reason) {
          if (!this.#isStarting && (!hasWarned || (error as Error).name !== (this.#failure as Error).name)) {
            hasWarned = true;
            warn(`cannot register ${this.#name}; retrying`, error);
          }

          this.#failure = error;
          this.#changed.notify();
          await pause(backoffMs(failures++) * (error instanceof RefusedError ? 10 : 1), stop).catch(ignore);
        }
      }
    }
  }

  async #untilChanged(entry: Entry, signal: AbortSignal): Promise<void> {
    const mark = this.#drainMark ?? { key: `${entry.key}/drained`, modified: 0n };
    const keys = this.#wanted.election && this.#stored ? [entry, mark] : [entry];
    const done = new AbortController();
    const observe = (any: AbortSignal) => keys.map(({ key, modified }) => this.#context.session.untilChanged(key, modified, any));
    await withAny([signal, done.signal], (any) => Promise.race(observe(any)).finally(() => done.abort()));
  }

  /** Makes one write, or returns the stored key if it needs none. */
  async #reconcile(signal: AbortSignal): Promise<Entry | undefined> {
    const { http, store, leases, ttlMs } = this.#context;
    if (!this.#lease?.remainingMs(now())) {
      const granted = await leases.grant(ttlMs, signal);
      granted.onEnd = () => this.#outdated.abort();
      this.#formerLeases.push(...(this.#lease ? [this.#lease] : []));
      this.#lease = granted;
      this.#leaseIds.add(granted.id);
    }

    const lease = this.#lease;
    const [entry] = this.#hasRegistered ? await store.read(`services/${this.#name}`, signal) : [];
    const stored = fieldsOf(entry);
    try {
      if (entry && !this.#leaseIds.has(entry.lease)) {
        // A successor has the id.
        this.#publish(undefined);
        return entry;
      } else if (!entry || !stored.address) {
        await http.call({ method: "PUT", path: this.#path, body: { ...this.#fields, lease_id: `${lease.id}` } }, signal);
        this.#hasRegistered = true;
      } else if (entry.lease !== lease.id || !this.#isWritten(stored)) {
        await store.commit([isUnchanged(entry)], [put(entry.key, JSON.stringify({ ...stored, ...this.#wanted }), lease.id)], signal);
      } else {
        this.#formerLeases.splice(0).forEach((former) => void leases.revoke(former));
        [this.#drainMark] = this.#wanted.election ? await store.read(`${entry.key}/drained`, signal) : [];
        this.#publish(stored);
        return entry;
      }
    } catch (error) {
      if (!(error instanceof RefusedError && error.status === 404)) {
        throw error;
      }

      lease.cause ??= error.message;
      await pause(NOTICE_MS, signal);
    }

    return undefined;
  }

  #publish(stored: Record<string, unknown> | undefined): void {
    this.#stored = stored;
    if (!stored || stored.draining || this.#drainMark || stored.status === "critical") {
      this.#unusable.abort(new CoordinationError("the instance accepts no requests"));
    } else if (this.#unusable.signal.aborted) {
      this.#unusable = createController();
    }

    this.#changed.notify();
  }

  /** Proxies still use a draining instance if it is the only one, so it deregisters before it waits for their last requests. */
  async #drain(): Promise<void> {
    const isMarked = this.isRegistered && (await this.#change({ draining: true }));
    const [isUsed] = isMarked ? await Promise.all([this.#awaitProxies(true, REPORT_TTL_MS), pause(this.#drainMs)]) : [];
    this.#stop.abort();
    await this.#kept;
    this.#publish(undefined);
    await Promise.all([...this.#formerLeases, this.#lease].map((lease) => lease && this.#context.leases.revoke(lease)));
    if (isUsed && (await this.#awaitProxies(false, Infinity))) {
      this.#context.warn(`the drain timeout of ${this.#name} is over, but proxies still have requests for it`);
    }
  }

  /** Waits until all proxies list the instance, or none does. Returns whether any does. */
  async #awaitProxies(isListed: boolean, timeoutMs: number): Promise<boolean> {
    const { watcher, store } = this.#context;
    let listings: boolean[] = [];
    const wait = async (signal: AbortSignal) => {
      for await (const reports of watcher.follow([DRAIN_REPORTS], () => store.read(DRAIN_REPORTS, signal), signal)) {
        listings = reports.map((report) => fieldsOf(report).instances).filter(Array.isArray).map((names) => names.includes(this.#name));
        if (!listings.includes(!isListed)) {
          return;
        }
      }
    };

    // The time is up, or the user may not read the reports.
    await withAny([], wait, Math.min(timeoutMs, this.#drainTimeoutMs)).catch(ignore);
    return listings.includes(true);
  }
}
