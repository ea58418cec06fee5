import type { Hold } from "../guard/order.js";
import { readUptime } from "../guard/processes.js";
import { now } from "../time.js";
import type { Position } from "./position.js";
import type { Watch } from "./watch.js";

/** The times by which the commands of a lock must end. It tells the guard about each renewal. */
export class Deadline {
  /** Whether the lock has had a command, which the guard may have ended. */
  wasWatched = false;
  /** The time until which the guard renews the lock for a blocking command, and the reason. */
  blockLimit: { time: number; reason: string } | undefined;
  #waitsSince = Infinity;
  #watches: Set<Watch> | undefined;

  constructor(readonly position: Position) {}

  /** Successive locks can have the same key. */
  get id(): string {
    const { key, token } = this.position.ticket;
    return `${key}/${token}`;
  }

  get watches(): Watch[] {
    return [...(this.#watches ?? [])];
  }

  get hasPassed(): boolean {
    return now() >= this.position.deadline;
  }

  read(): Hold {
    const { deadline, lease: { ttlMs }, delayMs, isRemoved, loss } = this.position;
    return { id: this.id, deadline: readUptime() + deadline - now(), ttlMs, delayMs, isLost: loss !== undefined, isRemoved };
  }

  /** Returns the uptime for SIGTERM to what a failed command or a task has left. That can be cleaning up, or the work can still need it. */
  findStop(leftAt: number): number {
    return Math.min(Number.MAX_SAFE_INTEGER, Math.max(leftAt, this.#waitsSince) + this.position.context.stopTimeoutMs);
  }

  /** Called when the holder's function has ended, or is signalled. */
  beginWait(): void {
    if (this.#waitsSince === Infinity) {
      this.#waitsSince = this.#watches ? readUptime() : 0;
      this.report();
    }
  }

  /** A watched command would survive a crash for a moment, so the lease must then expire. */
  set(watch: Watch, isWatched: boolean): void {
    const { context, lease, ticket } = this.position;
    const watches = (this.#watches ??= new Set());
    void (isWatched ? watches.add(watch) : watches.delete(watch));
    lease.onExtend = ticket.onExtend = watches.size > 0 ? () => queueMicrotask(() => this.report()) : undefined;
    context.leases.setCrashProof(lease, watches.size === 0);
  }

  report(): void {
    this.#watches?.forEach((watch) => watch.send());
  }
}
