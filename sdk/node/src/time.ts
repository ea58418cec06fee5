import { uptime } from "node:os";
import { performance } from "node:perf_hooks";
import { clearTimeout, setTimeout } from "node:timers";
import { setTimeout as sleep } from "node:timers/promises";

/** Node runs longer timers immediately. */
const TIMER_MS_MAX = 2 ** 31 - 1;

const bootOffset = readBootOffset();
let wallOffset = Date.now() - performance.now();
let suspendedMs = 0;

/** Returns the milliseconds of a monotonic clock. On Linux it includes the time in which the machine is suspended. */
export function now(): number {
  const running = performance.now();

  // The uptime is slow to read. A suspension also moves the wall clock.
  if (Math.abs(Date.now() - running - wallOffset) > 20) {
    wallOffset = Date.now() - running;
    suspendedMs = Math.max(suspendedMs, readBootOffset() - bootOffset);
  }

  return running + suspendedMs;
}

/** Starts a timer that does not keep the process alive. Returns a function that stops it. */
export function after(ms: number, callback: () => void): () => void {
  const timer = ms === Infinity ? undefined : setTimeout(callback, Math.max(0, Math.min(ms, TIMER_MS_MAX))).unref();
  return () => clearTimeout(timer);
}

/** Waits, or rejects with the signal's reason. */
export async function pause(ms: number, signal?: AbortSignal): Promise<void> {
  await sleep(Math.max(0, Math.min(ms, TIMER_MS_MAX)), undefined, { signal, ref: false }).catch(() => signal?.throwIfAborted());
}

/** Waits for work, which continues after the timeout. Returns whether it has ended. */
export function within(ms: number, work: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve, reject) => {
    void work.then(() => resolve(true), reject).finally(after(ms, () => resolve(false)));
  });
}

/** Returns the pause before a retry. It is random, so that clients do not return together. */
export function backoffMs(failures: number): number {
  return Math.min(25 * 2 ** failures, 1000) * (0.5 + Math.random() / 2);
}

/** Formats a time for the API. */
export function duration(ms: number): string {
  return `${(Math.max(0, ms) / 1000).toFixed(3)}s`;
}

/** Returns an option as a number. It accepts digits, as they come from the environment. */
export function checkMs(name: string, value: number, min = 0, max = Infinity): number {
  if (!(value >= min && value <= max)) {
    throw new RangeError(`${name} is ${value}; give a number of milliseconds from ${min} to ${max}`);
  }

  return Number(value);
}

function readBootOffset(): number {
  return process.platform === "linux" ? uptime() * 1000 - performance.now() : 0;
}
