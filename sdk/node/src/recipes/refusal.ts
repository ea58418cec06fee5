// A command whose lock is lost or released does not start. Even a short one could change what the next holder works on.
import type { ChildProcess } from "node:child_process";
import { CoordinationError, LockLostError } from "../errors.js";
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
export function findRefusal({ args, envPairs }: Command, declared: Jobs[] = []): Error | undefined {
  if (findNewMarks(envPairs).values().some(isLowered)) {
    return new LockLostError("the command has not started, because its env belongs to a lock whose work must stop");
  }

  // Without a function, the same code also cleans up, for example by removing an address.
  const isRefused = (jobs: Jobs) => (jobs.hasFunction
    ? (jobs.isLost || (jobs.hasStragglers && !isHeldAgain(jobs))) && findWork().some((lock) => lock.jobs === jobs)
    : jobs.isLost && args !== undefined && interrupted.get(jobs)?.has(args.join("\0")) && !isHeldAgain(jobs));
  const lost = declared.find((jobs) => jobs.isLost) ?? findInferredOwners(declared).find(isRefused);
  if (!lost) {
    return undefined;
  }

  // The caller of `withLock` sees only the loss.
  const state = lost.isClosed ? "was released" : "is lost";
  const refusal = `the command has not started, because ${lost.key} ${state}; clean up in a listener of its signal, or in the caller`;
  if (!warned.has(lost)) {
    warned.add(lost);
    queueMicrotask(() => lost.context.warn(refusal));
  }

  return new LockLostError(refusal);
}

/**
 * Returns Node's error for a lock's signal that has aborted. Node itself would start the command, and then end only its shell.
 * `AbortSignal.any` keeps only the reason of an aborted signal.
 */
export function findAbort(signals: AbortSignal[], declared: Jobs[]): Error | undefined {
  const signal = signals.find((one) => one.aborted && (declared.length > 0 || one.reason instanceof CoordinationError));
  const fields = { name: "AbortError", code: "ABORT_ERR" };
  return signal && Object.assign(new Error("The operation was aborted", { cause: signal.reason }), fields);
}

/** Lets a start fail as if its program were missing, because code with callbacks expects no exception. */
export function refuse<T>(child: ChildProcess, refusal: Error, start: (file: string) => T): T {
  child.prependOnceListener("error", (error) => {
    ["code", "errno", "syscall", "path"].forEach((name) => Reflect.deleteProperty(error, name));
    const { name, message, stack, cause } = refusal;
    Object.assign(Object.setPrototypeOf(error, Object.getPrototypeOf(refusal)), refusal, { name, message, stack }, cause && { cause });
  });
  return start(MISSING_FILE);
}

/** A timer keeps the context of the first acquisition. */
function isHeldAgain(lost: Jobs): boolean {
  return held.values().some((jobs) => jobs.name === lost.name && !jobs.isLost);
}
