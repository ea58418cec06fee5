import { deserialize } from "node:v8";
import { describe, Http, type Request } from "../connection/http.js";
import { hasStatus, ignore } from "../errors.js";
import { TRUSTED_SHARE } from "../session/leases.js";
import { duration, pause } from "../time.js";
import type { Blocked, Hold, Renewal } from "./order.js";
import { isFrozen, readUptime } from "./processes.js";

/** Most commands end within this time, and so need no long poll. */
const WATCH_DELAY_MS = 100;
const POLL_MS = 5000;
const RETRY_MS = 1000;

/** Attempts overlap, so each can wait for a slow link. */
const ATTEMPT_MS = 15_000;

/** Renews a lock, and watches for its removal, while `execSync` blocks its holder. It uses the routes that all releases have. */
export class Renewer {
  readonly result: Renewal;
  #lock: Blocked;
  #client: Http | undefined;
  #unanswered: string | undefined;
  #retryAt = 0;
  #attempts = 0;
  #latest: Promise<unknown> | undefined;
  #stop = new AbortController();
  #stoppedAt = Infinity;
  #isWatching = false;

  constructor(lock: Blocked, readonly connection: string, readonly holder: number, readonly onChange: (hold: Hold) => void) {
    this.#lock = lock;
    this.result = { id: lock.hold.id };
  }

  get #hold(): Hold {
    const [{ hold }, { renewedAt = -Infinity, removedAt }] = [this.#lock, this.result];
    return removedAt === undefined
      ? { ...hold, deadline: Math.max(hold.deadline, renewedAt + hold.ttlMs * TRUSTED_SHARE) }
      : { ...hold, deadline: removedAt, isRemoved: true, isLost: true };
  }

  get #isHeld(): boolean {
    return readUptime() < this.#hold.deadline;
  }

  get #http(): Http {
    if (!this.connection) {
      throw new Error("the tls options have a value that cannot be copied, such as a function");
    }

    if (!this.#client) {
      this.#client = new Http({ ...deserialize(Buffer.from(this.connection, "base64")), attemptTimeoutMs: ATTEMPT_MS });
      this.#client.endpoints.pin.name = this.#lock.cluster;
    }

    return this.#client;
  }

  start(lock: Blocked): void {
    [this.#lock, this.#stop, this.#stoppedAt] = [lock, new AbortController(), Infinity];
    this.onChange(this.#hold);
    this.#keep(this.#stop.signal).catch(ignore);
    void (this.#isWatching || this.#watch());
  }

  /** Requests that have begun continue, because the next short command of a loop needs their results. Returns the last renewal. */
  stop(): Promise<unknown> | undefined {
    this.#stoppedAt = readUptime();
    this.#stop.abort();
    return this.#latest;
  }

  /** Attempts overlap, because a slow cluster looks like a frozen member. */
  async #keep(signal: AbortSignal): Promise<void> {
    while (this.#isHeld) {
      const { deadline, ttlMs } = this.#hold;
      const waitMs = Math.max(this.#retryAt, deadline - ttlMs * (TRUSTED_SHARE - 1 / 3)) - readUptime();
      if (waitMs > 0) {
        await pause(waitMs, signal);
      } else {
        this.#retryAt = readUptime() + Math.min(RETRY_MS, ttlMs / 20) * Math.min(++this.#attempts, 2);
        this.#latest = this.#renew().catch((error: unknown) => this.#fail(error)).finally(() => this.#attempts--);
      }
    }
  }

  async #renew(): Promise<void> {
    if (readUptime() >= this.#lock.renewUntil) {
      throw new Error(this.#lock.limit);
    }

    if (isFrozen(this.holder)) {
      throw new Error("the process was frozen");
    }

    this.result.problem ??= "no response in time";
    const [sentAt, { endpoints }] = [readUptime(), this.#http];
    void (this.#unanswered && endpoints.leave(this.#unanswered));
    const address = (this.#unanswered = endpoints.current);
    const renewal = this.#send(address, { method: "POST", path: `/v1/sessions/${this.#lock.leaseId}/renew` })
      .then(() => true, (error: unknown) => (hasStatus(error, 404) ? false : Promise.reject(error)));
    const [isRenewed, isHolder] = await Promise.all([renewal, this.#isHolder(address, { method: "GET", path: this.#lock.route })]);
    [this.#unanswered, endpoints.current] = [undefined, address];
    this.#record(isRenewed && isHolder ? { renewedAt: Math.max(sentAt, this.result.renewedAt ?? 0) } : { removedAt: readUptime() });
  }

  async #watch(): Promise<void> {
    const { route, token } = this.#lock;
    const request: Request = { method: "GET", path: `${route}?fencing_token=${token}&wait=${duration(POLL_MS)}`, waitMs: POLL_MS };
    this.#isWatching = true;
    for (await pause(WATCH_DELAY_MS); this.#isHeld && readUptime() < this.#stoppedAt + WATCH_DELAY_MS / 2; ) {
      const isHolder = await Promise.try(() => this.#isHolder(this.#http.endpoints.current, request)).catch(() => pause(RETRY_MS));
      void (isHolder === false && this.#record({ removedAt: readUptime() }));
    }

    this.#isWatching = false;
  }

  async #isHolder(address: string, request: Request): Promise<boolean> {
    const { holder } = await this.#send<{ holder?: { key: string; fencing_token: string } }>(address, request);
    return holder?.key === this.#lock.key && holder.fencing_token === this.#lock.token;
  }

  /** A restore can bring the key back after another holder has had the lock. */
  async #send<T>(address: string, request: Request): Promise<T> {
    const response = await this.#http.send<T>(address, request);
    const { name } = this.#http.endpoints.pin;
    void (name !== (this.#lock.cluster ?? name) && this.#record({ removedAt: readUptime(), problem: "the cluster was restored" }));
    return response;
  }

  #fail(error: unknown): void {
    void (this.#isHeld && (this.result.problem = describe(error)));
  }

  #record(news: Omit<Renewal, "id">): void {
    if (this.#isHeld) {
      Object.assign(this.result, { problem: undefined }, news);
      this.onChange(this.#hold);
    }
  }
}
