import type { Http } from "../connection/http.js";
import { now } from "../time.js";

/** A session is busy if this many acquisitions begin within a second. */
const BUSY_ACQUISITIONS = 512;
const BUSY_MS = 1000;
const ACQUISITIONS_PER_SAMPLE = 64;
const SEARCH_INTERVAL_MS = 10_000;

interface Route {
  prefix: string;
  leader_term: string;
}

/**
 * Finds the leader for a busy session, which then saves each operation the way through a follower. Quiet sessions stay where they are,
 * so that waiters remain spread over the members. So do sessions whose locks have several leaders.
 */
export class Placement {
  #acquisitions = 0;
  #keys: string[] = [];
  #countedSince = 0;
  #nextSearchAt = -Infinity;

  constructor(readonly http: Http, readonly onLeader: (address: string) => void) {}

  count(key: string): void {
    if (this.#acquisitions === 0) {
      [this.#keys, this.#countedSince] = [[], now()];
    }

    if (++this.#acquisitions % ACQUISITIONS_PER_SAMPLE === 0) {
      this.#keys.push(key);
    }

    if (this.#acquisitions === BUSY_ACQUISITIONS) {
      const time = now();
      this.#acquisitions = 0;
      if (time - this.#countedSince <= BUSY_MS && time >= this.#nextSearchAt && this.http.endpoints.members.length > 1) {
        this.#nextSearchAt = time + SEARCH_INTERVAL_MS;
        void this.#search(this.#keys.map((sample) => Buffer.from(sample)));
      }
    }
  }

  /** It asks the current member first, so a session at the leader needs one request. */
  async #search(keys: Buffer[]): Promise<void> {
    const { endpoints } = this.http;
    for (const address of endpoints.rank().filter((one) => endpoints.members.includes(one))) {
      if (await this.#leadsAll(address, keys).catch(() => false)) {
        this.onLeader(address);
        return;
      }
    }
  }

  async #leadsAll(address: string, keys: Buffer[]): Promise<boolean> {
    const { routes } = await this.http.exchange<{ routes: Route[] }>(address, { method: "GET", path: "/v1/partitions/routes" });
    const longestFirst = routes
      .map((route) => ({ prefix: Buffer.from(route.prefix, "base64"), isLed: Number(route.leader_term) > 0 }))
      .toSorted((one, other) => other.prefix.length - one.prefix.length);
    return keys.every((key) => longestFirst.find(({ prefix }) => prefix.equals(key.subarray(0, prefix.length)))?.isLed);
  }
}
