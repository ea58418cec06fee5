import { readUptime } from "../guard/processes.js";
import { now } from "../time.js";
import type { Position } from "./position.js";
import type { Watch } from "./watch.js";

/** The part of the TTL between a loss and SIGKILL. A lease is lost when a tenth is left. */
const GRACE_SHARE = 0.05;
const GRACE_MS_MAX = 1000;

/** At a loss, the program's own signals come first. */
const HEAD_START_MS = 50;

/** The times by which the commands of a lock must end. It tells the guard about each renewal. */
export class Deadline {
  /** Whether the lock has had a command, which the guard may have ended. */
  wasWatched = false;
  #waitsSince = Infinity;
  #watches: Set<Watch> | undefined;

  constructor(readonly position: Position) {}

  get watches(): Watch[] {
    return [...(this.#watches ?? [])];
  }

  get hasPassed(): boolean {
    return now() >= this.position.deadline;
  }

  /** Returns the uptimes for SIGTERM and SIGKILL. */
  read(): { lostAt: number; killAt: number } {
    const { deadline, lease, delayMs, isRemoved } = this.position;
    const [lostAt, graceMs] = [readUptime() + deadline - now(), Math.min(lease.ttlMs * GRACE_SHARE, GRACE_MS_MAX)];

    // After a removal, the next holder waits only for the delay.
    const headStartMs = Math.min(HEAD_START_MS, graceMs / 2);
    return { lostAt: lostAt + headStartMs, killAt: lostAt + Math.max(isRemoved ? 2 * headStartMs : graceMs, delayMs - graceMs) };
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
