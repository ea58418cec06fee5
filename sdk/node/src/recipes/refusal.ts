// A command whose lock is lost does not start. Even a short one could change what the next holder works on.
import type { ChildProcess } from "node:child_process";
import { LockLostError } from "../errors.js";
import { findNewMarks } from "../guard/marks.js";
import { isLowered } from "./environment.js";
import { findWork } from "./flow.js";
import type { Jobs } from "./jobs.js";

const MISSING_FILE = "/coordination-client/refused";

const warned = new WeakSet<Jobs>();

/**
 * Returns why a command must not start. A process that has a lock's `env` itself can still clean up.
 * @param declared The locks whose signals it has.
 */
export function findRefusal(variables: string[] | undefined, declared: Jobs[] = []): string | undefined {
  if (findNewMarks(variables).values().some(isLowered)) {
    return "the command has not started, because its env belongs to a lock whose work must stop";
  }

  // A former leader must often undo something, such as its address.
  const locks = findWork().map((lock) => lock.jobs).filter((jobs) => jobs.key.startsWith("locks/"));
  const lost = [...declared, ...locks].find((jobs) => jobs.isLost);
  if (!lost) {
    return undefined;
  }

  // The caller of `withLock` sees only the loss.
  const refusal = `the command has not started, because ${lost.key} is lost; clean up in onLost, or after the release`;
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
