import { deserialize } from "node:v8";
import { Http, type Request } from "../connection/http.js";
import { hasStatus, ignore } from "../errors.js";
import { TRUSTED_SHARE } from "../session/leases.js";
import { duration, pause } from "../time.js";
import type { Blocked, Hold, Renewal } from "./order.js";
import { isFrozen, readUptime } from "./processes.js";

/** Most commands end within this time, and so need no long poll. */
const WATCH_DELAY_MS = 100;
const POLL_MS = 5000;
const RETRY_MS = 1000;

/** Renews a lock, and watches for its removal, while `execSync` blocks its holder. It uses the routes that all releases have. */
export class Renewer {
  readonly result: Renewal;
  #lock: Blocked;
  #client: Http | undefined;
  #unanswered: string | undefined;
  #retryAt = 0;
  #stop = new AbortController();

  constructor(lock: Blocked, readonly holder: number, readonly onChange: (hold: Hold) => void) {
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
    if (!this.#client) {
      this.#client = new Http(deserialize(Buffer.from(this.#lock.connection, "base64")));
      this.#client.endpoints.pin.name = this.#lock.cluster;
    }

    return this.#client;
  }

  start(lock: Blocked): void {
    [this.#lock, this.#stop] = [lock, new AbortController()];
    this.onChange(this.#hold);
    this.#keep(this.#stop.signal).catch(ignore);
    this.#watch(this.#stop.signal).catch(ignore);
  }

  /** A renewal that has begun continues, because the next short command of a loop needs its result. */
  stop(): void {
    this.#stop.abort();
  }

  /** Attempts overlap, because a slow cluster looks like a frozen member. A frozen holder loses its lock. */
  async #keep(signal: AbortSignal): Promise<void> {
    while (this.#isHeld && readUptime() < this.#lock.renewUntil) {
      const { deadline, ttlMs } = this.#hold;
      const waitMs = Math.max(this.#retryAt, deadline - ttlMs * (TRUSTED_SHARE - 1 / 3)) - readUptime();
      if (waitMs > 0) {
        await pause(waitMs, signal);
      } else {
        this.#retryAt = readUptime() + Math.min(RETRY_MS, ttlMs / 20);
        void (isFrozen(this.holder) || this.#renew().catch(ignore));
      }
    }
  }

  async #renew(): Promise<void> {
    const [sentAt, { endpoints }] = [readUptime(), this.#http];
    void (this.#unanswered && endpoints.leave(this.#unanswered));
    const address = (this.#unanswered = endpoints.current);
    const renewal = this.#send(address, { method: "POST", path: `/v1/sessions/${this.#lock.leaseId}/renew` })
      .then(() => true, (error: unknown) => (hasStatus(error, 404) ? false : Promise.reject(error)));
    const [isRenewed, isHolder] = await Promise.all([renewal, this.#isHolder(address, { method: "GET", path: this.#lock.route })]);
    [this.#unanswered, endpoints.current] = [undefined, address];
    this.#record(isRenewed && isHolder ? { renewedAt: Math.max(sentAt, this.result.renewedAt ?? 0) } : { removedAt: readUptime() });
  }

  async #watch(signal: AbortSignal): Promise<void> {
    const { route, token } = this.#lock;
    const request: Request = { method: "GET", path: `${route}?fencing_token=${token}&wait=${duration(POLL_MS)}`, waitMs: POLL_MS };
    for (await pause(WATCH_DELAY_MS, signal); this.#isHeld; ) {
      const isHolder = await this.#isHolder(this.#http.endpoints.current, request, signal).catch(() => pause(RETRY_MS, signal));
      void (isHolder === false && this.#record({ removedAt: readUptime() }));
    }
  }

  async #isHolder(address: string, request: Request, signal?: AbortSignal): Promise<boolean> {
    const { holder } = await this.#send<{ holder?: { key: string; fencing_token: string } }>(address, request, signal);
    return holder?.key === this.#lock.key && holder.fencing_token === this.#lock.token;
  }

  /** A restore can bring the key back after another holder has had the lock. */
  async #send<T>(address: string, request: Request, signal?: AbortSignal): Promise<T> {
    const response = await this.#http.send<T>(address, request, signal);
    const { name } = this.#http.endpoints.pin;
    void (name !== (this.#lock.cluster ?? name) && this.#record({ removedAt: readUptime() }));
    return response;
  }

  #record(news: Omit<Renewal, "id">): void {
    if (this.#isHeld) {
      Object.assign(this.result, news);
      this.onChange(this.#hold);
    }
  }
}
