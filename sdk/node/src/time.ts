import { uptime } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";

/** A point in time on monotonic clocks. On Linux it includes the time in which the machine is suspended. */
export class Moment {
  readonly #running = performance.now();
  readonly #booted = sinceBoot();

  get elapsedMs(): number {
    return Math.max(performance.now() - this.#running, sinceBoot() - this.#booted);
  }
}

/** Waits, or rejects with the signal's reason. */
export async function pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
  await sleep(Math.max(0, ms), undefined, { signal }).catch(() => signal?.throwIfAborted());
}

/** Returns the pause before a retry. It is random, so that clients do not return together. */
export function backoffMs(failures: number): number {
  return Math.min(25 * 2 ** failures, 1000) * (0.5 + Math.random() / 2);
}

/** Formats a time for the API. */
export function duration(ms: number): string {
  return `${(Math.max(0, ms) / 1000).toFixed(3)}s`;
}

function sinceBoot(): number {
  return process.platform === "linux" ? uptime() * 1000 : 0;
}
