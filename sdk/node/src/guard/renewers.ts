import type { Blocked, Hold, Renewal } from "./order.js";
import { Renewer } from "./renewer.js";

/** The renewers of the holder's current or last blocking command. */
export class Renewers {
  #current: Renewer[] = [];

  constructor(readonly holder: number, readonly onChange: (hold: Hold) => void) {}

  start(locks: Blocked[]): void {
    const known = new Map(this.#current.map((renewer) => [renewer.result.id, renewer]));
    this.#current = locks.map((lock) => known.get(lock.hold.id) ?? new Renewer(lock, this.holder, this.onChange));
    this.#current.forEach((renewer, index) => renewer.start(locks[index]!));
  }

  stop(): Renewal[] {
    this.#current.forEach((renewer) => renewer.stop());
    return this.#current.map((renewer) => renewer.result);
  }
}
