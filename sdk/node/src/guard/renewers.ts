import { within } from "../time.js";
import type { Blockage, Blocked, Hold, Renewal } from "./order.js";
import { attempt } from "./processes.js";
import { Renewer } from "./renewer.js";
import { applyTrust } from "./trust.js";

/** The holder can block again after its command, so it waits this long for a renewal that has begun. */
const RENEWAL_MS = 250;

/** The renewers of the holder's current or last blocking command. */
export class Renewers {
  #current: Renewer[] = [];

  constructor(readonly holder: number, readonly onChange: (hold: Hold) => void) {}

  start({ locks, connections, trust }: Blockage): void {
    attempt(() => applyTrust(trust));
    const known = new Map(this.#current.map((renewer) => [renewer.result.id, renewer]));
    const create = (lock: Blocked) => new Renewer(lock, connections[lock.client]!, this.holder, this.onChange);
    this.#current = locks.map((lock) => known.get(lock.hold.id) ?? create(lock));
    this.#current.forEach((renewer, index) => renewer.start(locks[index]!));
  }

  async stop(): Promise<Renewal[]> {
    const renewers = this.#current;
    await within(RENEWAL_MS, Promise.all(renewers.map((renewer) => renewer.stop())));
    return renewers.map((renewer) => renewer.result);
  }
}
