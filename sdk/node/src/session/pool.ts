import { randomBytes } from "node:crypto";
import type { Http, Request } from "../connection/http.js";
import { RefusedError, UnavailableError, type Warn } from "../errors.js";
import { after, duration, now, pause, within } from "../time.js";
import { SessionFile } from "./crashes.js";
import { type Ending, Lease } from "./leases.js";
import type { Event } from "./messages.js";
import type { Session } from "./session.js";

const SPARES_MAX = 1024;
const SESSION_ATTEMPTS_MAX = 3;

/** A spare lease is revoked when it was not used for this time. */
const SPARE_MS = 15_000;

/** The wait for the revocations of a crashed predecessor, and for those at the end. Leases that remain expire. */
const REVOCATIONS_MS = 1000;

/** Grants and revokes leases. Each lock has its own, so a revocation affects no other lock. A released lock leaves it for the next. */
export class LeasePool {
  #spares: { lease: Lease; ttlMs: number; queue: string; since: number }[] = [];
  readonly #unfinished = new Set<Promise<unknown>>();
  #file: SessionFile | undefined;
  #recovery: Promise<unknown> | undefined;
  #isSweeping = false;
  #isClosed = false;

  constructor(readonly http: Http, readonly session: Session, readonly directory: string | undefined, readonly warn: Warn) {}

  /** Prefers the queue's last lease, because each new key stays in the members' index until a compaction. */
  takeSpare(ttlMs: number, queue: string): Lease | undefined {
    const time = now();
    const fits = (spare: { lease: Lease; ttlMs: number }) => spare.ttlMs === ttlMs && spare.lease.remainingMs(time) > spare.lease.ttlMs / 2;
    const own = this.#spares.findLastIndex((spare) => spare.queue === queue && fits(spare));
    const index = own >= 0 ? own : this.#spares.findLastIndex(fits);
    return index < 0 ? undefined : this.#spares.splice(index, 1)[0]!.lease;
  }

  async grant(ttlMs: number, signal: AbortSignal): Promise<Lease> {
    await (this.#recovery ??= within(REVOCATIONS_MS, this.#recover()));
    const lease = await this.#send(() => this.#grantBySession(ttlMs, signal), (address) => this.#grantAt(address, ttlMs, signal), signal);
    return this.#keep(lease);
  }

  /** Keeps a lease that has no key, and for which no request can create one. */
  addSpare(lease: Lease, ttlMs: number, queue: string): void {
    lease.onEnd = undefined;
    if (lease.cause !== undefined || this.#spares.length === SPARES_MAX) {
      void this.revoke(lease);
      return;
    }

    if (!lease.isReused) {
      // A renewal names the store, so that the next one reveals a restore.
      [lease.isReused, lease.dueAt] = [true, now()];
      this.session.change().renewals.add(lease);
    }

    this.#spares.push({ lease, ttlMs, queue, since: now() });
    this.#sweepLater();
  }

  /** Deletes the keys of a lease. It never rejects. During an outage it returns, and continues in the background. */
  async revoke(lease: Lease): Promise<void> {
    this.session.change().drop(lease);
    this.#file?.remove(lease.id);
    await within(2 * this.http.attemptTimeoutMs, this.#finishBeforeClose(this.#revoke(lease.id, lease.ending)));
  }

  /** Called when work outlives this process. The next process must not revoke its leases. */
  disableCrashProof(): void {
    this.#file?.discard();
  }

  /** Sets whether the next process may revoke a lease after a crash of this one. */
  setCrashProof(lease: Lease, isEnabled: boolean): void {
    this.#file?.show(lease.id, isEnabled);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#spares.splice(0).forEach(({ lease }) => void this.revoke(lease));
    await within(REVOCATIONS_MS, Promise.all(this.#unfinished));
    this.#file?.close();
    this.#file = undefined;
  }

  #keep(lease: Lease): Lease {
    this.#file?.add(lease.id);
    this.session.change().keep(lease);
    return lease;
  }

  #finishBeforeClose(step: Promise<unknown>): Promise<unknown> {
    const tracked = step.finally(() => this.#unfinished.delete(tracked));
    this.#unfinished.add(tracked);
    return tracked;
  }

  /** Uses the session, and HTTP while that connects or fails. A call that has waited for an HTTP connection checks again. */
  async #send<T>(bySession: () => Promise<T | undefined>, byHttp: (address: string) => Promise<T>, signal?: AbortSignal): Promise<T> {
    for (let attempts = 0; ; attempts++) {
      const usesSession = () => attempts < SESSION_ATTEMPTS_MAX && this.session.grantsLeases;
      const result = await (usesSession()
        ? bySession()
        : this.http.retry(async (address) => (usesSession() ? undefined : byHttp(address)), signal));
      if (result !== undefined) {
        return result;
      }
    }
  }

  /** A recorded id is random, so that it names no other lease in a restored or different cluster. */
  #createId(): bigint {
    return this.#file ? (randomBytes(8).readBigUInt64BE() >> 1n) | (1n << 32n) : 0n;
  }

  async #grantBySession(ttlMs: number, signal: AbortSignal): Promise<Lease | undefined> {
    const sentAt = now();
    const toLease = (granted: Event | undefined) => granted && new Lease(granted.leaseId!, granted.ttl! * 1000, sentAt);
    const onLate = (late: Promise<Event | undefined>) => void this.#finishBeforeClose(this.#adopt(late.then(toLease), ttlMs));
    return toLease(await this.session.call({ grant: { leaseId: this.#createId(), ttl: Math.ceil(ttlMs / 1000) } }, signal, onLate));
  }

  /** The lease of a cancelled call would count against the application's budget until it expires. */
  async #adopt(late: Promise<Lease | undefined>, ttlMs: number): Promise<void> {
    const lease = await late;
    if (lease) {
      await (this.#isClosed ? this.revoke(lease) : this.addSpare(this.#keep(lease), ttlMs, ""));
    }
  }

  async #grantAt(address: string, ttlMs: number, signal: AbortSignal): Promise<Lease> {
    const [sentAt, id] = [now(), this.#createId()];
    const post = (path: string, body: object) => this.http.send<Record<string, string>>(address, { method: "POST", path, body }, signal);
    const granted = await (id
      ? post("/v3/lease/grant", { ID: `${id}`, TTL: Math.ceil(ttlMs / 1000), for_session: true })
      : post("/v1/sessions", { ttl: duration(ttlMs) }));
    return new Lease(BigInt(granted.lease_id ?? granted.ID!), parseFloat(granted.ttl ?? granted.TTL!) * 1000, sentAt);
  }

  /** Returns false if the client was closed before a member responded. */
  async #revoke(id: bigint, ending?: Ending): Promise<boolean> {
    // Of the HTTP routes, only etcd's has fields for the ending. A balancer or a flag can refuse it.
    const request: Request = ending
      ? { method: "POST", path: "/v3/lease/revoke", body: { ID: `${id}`, ...ending } }
      : { method: "DELETE", path: `/v1/sessions/${id}` };
    for (;;) {
      try {
        await this.#send(() => this.session.call({ revoke: { leaseId: id, ...ending } }), (address) => this.http.send(address, request));
        return true;
      } catch (error) {
        if (!(error instanceof UnavailableError)) {
          return ending ? this.#revoke(id) : error instanceof RefusedError;
        }
      }

      await pause(1000);
    }
  }

  async #recover(): Promise<void> {
    try {
      this.#file = this.directory && process.platform === "linux" ? new SessionFile(this.directory) : undefined;
      await this.#file?.recover((id) => this.#revoke(id, { reason: "crashed" }));
    } catch (error) {
      this.warn(`cannot use the session directory ${this.directory}; after a crash, leases last for their TTL`, error);
    }
  }

  #sweepLater(): void {
    if (!this.#isSweeping && this.#spares.length > 0) {
      this.#isSweeping = true;
      after(SPARE_MS, () => void this.#sweep());
    }
  }

  /** Revokes one lease at a time, so that other calls do not wait. */
  async #sweep(): Promise<void> {
    while (this.#spares[0] && now() - this.#spares[0].since >= SPARE_MS) {
      await this.revoke(this.#spares.shift()!.lease);
    }

    this.#isSweeping = false;
    this.#sweepLater();
  }
}
