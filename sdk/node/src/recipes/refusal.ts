// A command whose lock is lost does not start. Even a short one could change what the next holder works on.
import type { ChildProcess } from "node:child_process";
import { LockLostError } from "../errors.js";
import { findNewMarks } from "../guard/marks.js";
import { isLowered } from "./environment.js";
import { findInferredOwners, findWork } from "./flow.js";
import { held } from "./held.js";
import type { Jobs } from "./jobs.js";

const MISSING_FILE = "/coordination-client/refused";

const warned = new WeakSet<Jobs>();
const interrupted = new WeakMap<Jobs, Set<string>>();

/** The options of a start, as Node passes them on. */
export interface Command {
  args?: string[];
  envPairs?: string[];
}

/** Called when a command of a lock has failed. If a loss has caused that, a retry would repeat the command without the lock. */
export function recordFailure(jobs: Jobs, args: string[] | undefined): void {
  if (args && jobs.isLost) {
    interrupted.set(jobs, (interrupted.get(jobs) ?? new Set<string>()).add(args.join("\0")));
  }
}

/**
 * Returns why a command must not start. A process that has a lock's `env` itself can still clean up.
 * @param declared The locks whose signals it has.
 */
export function findRefusal({ args, envPairs }: Command, declared: Jobs[] = []): string | undefined {
  if (findNewMarks(envPairs).values().some(isLowered)) {
    return "the command has not started, because its env belongs to a lock whose work must stop";
  }

  // After `campaign` or a plain `lock`, the same code also cleans up, for example by removing an address.
  const inferred = findInferredOwners(declared);
  const scopes = inferred.filter((jobs) => (jobs.hasFunction || !jobs.isLeadership) && findWork().some((lock) => lock.jobs === jobs));
  const repeated = inferred.filter((jobs) => args && interrupted.get(jobs)?.has(args.join("\0")) && !isHeldAgain(jobs));
  const lost = [...declared, ...scopes, ...repeated].find((jobs) => jobs.isLost);
  if (!lost) {
    return undefined;
  }

  // The caller of `withLock` sees only the loss.
  const refusal = `the command has not started, because ${lost.key} is lost; clean up in a listener of its signal, or after the release`;
  if (!warned.has(lost)) {
    warned.add(lost);
    queueMicrotask(() => lost.context.warn(refusal));
  }

  return refusal;
}

/** Lets a start fail as if its program were missing, because code with callbacks expects no exception. */
export function refuse<T>(child: ChildProcess, message: string, start: (file: string) => T): T {
  child.prependOnceListener("error", (error) => {
    ["code", "errno", "syscall", "path"].forEach((name) => Reflect.deleteProperty(error, name));
    const refusal = new LockLostError(message);
    Object.assign(Object.setPrototypeOf(error, LockLostError.prototype), { name: refusal.name, message, stack: refusal.stack });
  });
  return start(MISSING_FILE);
}

/** A timer keeps the context of the first acquisition. */
function isHeldAgain(lost: Jobs): boolean {
  return held.values().some((jobs) => jobs.name === lost.name && !jobs.isLost);
}
