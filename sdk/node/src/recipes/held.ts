// The locks that this thread holds, each with the number of the first child that has started after its acquisition.
import type { Jobs } from "./jobs.js";

export const held = new Map<Jobs, number>();

/** Returns the oldest lock, if it was acquired before a child has started. */
export function findOldestLock(childNumber = Infinity): Jobs | undefined {
  const [jobs, first] = held.entries().next().value ?? [];
  return jobs && first! <= childNumber ? jobs : undefined;
}
