import type { Hold } from "./order.js";

/** The part of the TTL between a loss and SIGKILL. A lease is lost when a tenth is left. */
const GRACE_SHARE = 0.05;
const GRACE_MS_MAX = 1000;

/** At a loss, the program's own signals come first. */
const HEAD_START_MS = 50;

/** Returns the uptimes at which the commands of some locks get SIGTERM and SIGKILL. */
export function findTimes(holds: Hold[]): { lostAt: number; killAt: number } {
  const times = holds.map(({ deadline, ttlMs, delayMs, isRemoved }) => {
    const graceMs = Math.min(ttlMs * GRACE_SHARE, GRACE_MS_MAX);
    const headStartMs = Math.min(HEAD_START_MS, graceMs / 2);

    // After a removal, the next holder waits only for the delay.
    return { lostAt: deadline + headStartMs, killAt: deadline + Math.max(isRemoved ? 2 * headStartMs : graceMs, delayMs - graceMs) };
  });
  return { lostAt: Math.min(...times.map((time) => time.lostAt)), killAt: Math.min(...times.map((time) => time.killAt)) };
}

/** Returns a hold with what the guard has found out about it. A lost lock stays lost. */
export function updateHold(hold: Hold, news: Hold): Hold {
  const isNewer = news.isRemoved ? news.deadline < hold.deadline : news.deadline > hold.deadline;
  return hold.id === news.id && !hold.isLost && isNewer ? news : hold;
}
