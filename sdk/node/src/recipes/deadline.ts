import { readUptime } from "../guard/processes.js";
import { now } from "../time.js";
import type { Position } from "./position.js";
import type { Watch } from "./watch.js";

/** The part of the TTL between a loss and SIGKILL. A lease is lost when a tenth is left. */
const GRACE_SHARE = 0.05;

/** At a loss, the program's own signals come first. */
const HEAD_START_MS = 50;

/** The times by which the commands of a lock must end. It tells the guard about each renewal. */
export class Deadline {
  /** Whether the guard may have ended a command. */
  wasWatched = false;
  #watches: Set<Watch> | undefined;

  constructor(readonly position: Position) {}

  get hasPassed(): boolean {
    return now() >= this.position.deadline;
  }

  /** Returns the uptimes for SIGTERM and SIGKILL. */
  read(): { lostAt: number; killAt: number } {
    const { deadline, lease, delayMs } = this.position;
    const [lostAt, graceMs] = [readUptime() + deadline - now(), lease.ttlMs * GRACE_SHARE];
    return { lostAt: lostAt + Math.min(HEAD_START_MS, graceMs / 2), killAt: lostAt + graceMs + delayMs };
  }

  /** A watched command would survive a crash for a moment, so the lease must then expire. */
  set(watch: Watch, isWatched: boolean): void {
    const { context, lease, ticket } = this.position;
    const watches = (this.#watches ??= new Set());
    void (isWatched ? watches.add(watch) : watches.delete(watch));
    this.wasWatched = true;
    lease.onExtend = ticket.onExtend = watches.size > 0 ? () => queueMicrotask(() => this.report()) : undefined;
    context.leases.setCrashProof(lease, watches.size === 0);
  }

  report(): void {
    this.#watches?.forEach((watch) => watch.send());
  }
}
