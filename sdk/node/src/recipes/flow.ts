// A flow is the function of `withLock`, `runAsLeader` or `track`, the block of `await using`, or a listener of a lock, with everything
// that it calls or starts. Its children belong to its locks. A waiter publishes the locks of its flow, so that the doctor can find
// deadlocks.
import { AsyncLocalStorage } from "node:async_hooks";
import type { Jobs } from "./jobs.js";
import type { Lock } from "./lock.js";

const HOLDS_MAX = 8;
const HOLDS_BYTES_MAX = 2048;

const flow = new AsyncLocalStorage<Lock[]>();

/** The results of `lock` and `tryLock`, until they have a scope. Node also shows them to an outer caller, so they are not published. */
const results = new AsyncLocalStorage<{ lock?: Lock }[]>();

const listenerFlows = new WeakSet<Lock[]>();

/** Runs the work of a lock in a flow that also has the caller's locks. */
export function runInFlow<T>(lock: Lock, work: (lock: Lock) => T): T {
  return flow.run(extendFlow(lock), work, lock);
}

/** Makes the rest of the calling function the work of a lock. */
export function enterFlow(lock: Lock): void {
  flow.enterWith(extendFlow(lock));
}

/** Calls the listeners of a lock. They have nothing to do with the locks of the caller. */
export function runListeners(lock: Lock, call: () => void): void {
  const locks = [lock];
  listenerFlows.add(locks);
  results.run([], () => flow.run(locks, call));
}

export function runOutsideFlow<T>(call: () => T): T {
  return results.run([], () => flow.run([], call));
}

/** Gives the commands in the rest of the calling function to the lock that it is acquiring. */
export function expectInFlow(acquisition: Promise<Lock | null>): Promise<Lock | null> {
  // One that is still pending belongs to a concurrent call.
  const held = (results.getStore() ?? []).filter(({ lock }) => lock?.isScoped === false && !lock.loss);
  const result: { lock?: Lock } = {};
  results.enterWith([...held.slice(1 - HOLDS_MAX), result]);
  return acquisition.then((lock) => (result.lock = lock ?? undefined) ?? null);
}

/** Returns the locks that own the caller's commands. Some can have ended. */
export function findFlow(): Lock[] {
  return [...(flow.getStore() ?? []), ...(results.getStore() ?? []).flatMap(({ lock }) => (lock?.isScoped === false ? lock : []))];
}

/**
 * Returns the locks that own a new command through its flow. The signal of a lock from another flow shows that a shared queue has passed
 * on the wrong context. A leadership's signal proves nothing, because it is often used in the whole program.
 * @param declared The locks whose signals it has.
 */
export function findInferredOwners(declared: Jobs[]): Jobs[] {
  const inferred = findFlow().map((lock) => lock.jobs);
  return declared.some((jobs) => !jobs.isLeadership && !inferred.includes(jobs)) ? [] : inferred;
}

/** Returns the locks in whose scope the caller is. A listener is in none. */
export function findWork(): Lock[] {
  const locks = flow.getStore() ?? [];
  return listenerFlows.has(locks) ? [] : locks;
}

/** Returns the keys and fencing tokens of the caller's locks, or nothing. With long names, only the innermost ones fit. */
export function findHolds(): Record<string, string> | undefined {
  if (!flow.getStore()) {
    return undefined;
  }

  const holds = findLocks().filter((lock) => lock.key.startsWith("locks/")).map((lock) => [lock.key, `${lock.fencingToken}`]);
  while (holds.length > 0 && Buffer.byteLength(JSON.stringify(holds)) > HOLDS_BYTES_MAX) {
    holds.shift();
  }

  return holds.length > 0 ? Object.fromEntries(holds) : undefined;
}

function extendFlow(lock: Lock): Lock[] {
  return [...findLocks().filter((one) => one !== lock).slice(1 - HOLDS_MAX), lock];
}

/** Returns the locks that the caller's flow holds. */
function findLocks(): Lock[] {
  return (flow.getStore() ?? []).filter((lock) => lock.remainingMs > 0);
}
