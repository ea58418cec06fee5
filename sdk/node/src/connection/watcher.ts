import { hasStatus, ignore, UnavailableError } from "../errors.js";
import { Condition } from "../signals.js";
import { backoffMs, now, pause } from "../time.js";
import type { Http } from "./http.js";
import { range } from "./store.js";

/** Bounds the age of a copy whose watch is refused or silent. */
const REFRESH_MS = 5000;

/** Changes within this time share one read. */
const BATCH_MS = 50;

/** A stream is replaced after this time, because a balancer can hide that its member is frozen. */
const STREAM_MS = 50_000;

interface Follower {
  keys: string[];
  isOutdated: boolean;
}

/** Keeps copies current with one watch stream. An event only triggers a read, so compactions and restores need no handling. */
export class Watcher {
  readonly #http: Http;
  readonly #followers = new Set<Follower>();
  readonly #changed = new Condition();
  #stream: { address: string; keys: string[]; stop: AbortController } | undefined;
  #isRunning = false;

  constructor(http: Http) {
    this.#http = http;
    http.onLeave = (address) => void (this.#stream?.address === address && this.#stream.stop.abort());
  }

  /** Yields the result of a read, and again whenever one of the keys or prefixes may have changed. It waits through outages. */
  async *follow<T>(keys: string[], read: () => Promise<T>, signal: AbortSignal): AsyncGenerator<T, never> {
    const follower = { keys, isOutdated: false };
    this.#followers.add(follower);
    if (!this.#isRunning) {
      void this.#run();
    } else if (!keys.every((key) => this.#stream?.keys.includes(key))) {
      this.#stream?.stop.abort();
    }

    try {
      for (;;) {
        const began = now();
        follower.isOutdated = false;
        try {
          yield await read();
        } catch (error) {
          follower.isOutdated = error instanceof UnavailableError;
          if (!follower.isOutdated && !hasStatus(error, 429)) {
            throw error;
          }
        }

        await this.#changed.until(() => follower.isOutdated, signal, REFRESH_MS);
        await pause(began + BATCH_MS - now(), signal);
      }
    } finally {
      this.#followers.delete(follower);
      if (this.#followers.size === 0) {
        this.#stream?.stop.abort();
      }
    }
  }

  close(): void {
    this.#followers.clear();
    this.#stream?.stop.abort();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    await pause(BATCH_MS);
    for (let failures = 0; this.#followers.size > 0; failures++) {
      const keys = [...new Set([...this.#followers].flatMap((follower) => follower.keys))];
      const { address, stop } = (this.#stream = { address: this.#http.endpoints.current, keys, stop: new AbortController() });
      const body = keys.map((key, index) => JSON.stringify({ create_request: { ...range(key), watch_id: index + 1 } })).join("\n");

      // The creation of a watch counts as a change, which covers the time since the last read.
      const onLine = (line: string) => {
        const key = keys[Number(JSON.parse(line).result?.watch_id) - 1];
        if (key !== undefined) {
          failures = 0;
          this.#outdate((follower) => follower.keys.includes(key));
        }
      };
      await this.#http.exchange(address, { method: "POST", path: "/v3/watch", body, waitMs: STREAM_MS, onLine }, stop.signal).catch(ignore);

      // The reads find a member that works.
      this.#outdate(() => !stop.signal.aborted);
      await pause(BATCH_MS + backoffMs(failures));
    }

    this.#isRunning = false;
  }

  #outdate(isAffected: (follower: Follower) => boolean): void {
    this.#followers.forEach((follower) => (follower.isOutdated ||= isAffected(follower)));
    this.#changed.notify();
  }
}
