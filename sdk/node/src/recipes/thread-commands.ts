// The processes that a worker thread leaves behind. Node does not announce them, but Linux gives them to the main thread.
import { setTimeout as sleep } from "node:timers/promises";
import { isMainThread } from "node:worker_threads";
import { findNewMarks } from "../guard/marks.js";
import {
  findChildProcesses, findStartedBy, isRunning, type Process, readEnvironment, readStatus, type Status, TICK_MS,
} from "../guard/processes.js";
import { now } from "../time.js";

/** The event `exit` of a thread and the move of its processes are at most this far apart. */
export const THREAD_END_MS = 200;

/** The processes of the main thread, and those that it has inherited from threads of no lock. */
export const mainProcesses = new Set<number>();

export function recordMainProcesses(): void {
  findStartedBy(process.pid, process.pid).forEach((pid) => mainProcesses.add(pid));
}

/** Called at the exit of a thread. Returns the processes that it has started since an uptime. */
export async function findThreadCommands(since: number): Promise<Process[]> {
  const deadline = now() + THREAD_END_MS;
  const commands = (isMainThread ? findChildProcesses(process.pid) : []).filter((one) => isCommand(one, since));
  while (commands.some((one) => !isInherited(one) && isRunning(one)) && now() < deadline) {
    await sleep(2 * TICK_MS);
  }

  return commands.filter(isInherited);
}

function isInherited({ pid }: Process): boolean {
  return findStartedBy(process.pid, process.pid).includes(pid);
}

/** A detached process has its own session. The first process of a container also inherits other orphans, which have a mark. */
function isCommand({ pid, startedAt, session }: Status, since: number): boolean {
  return !mainProcesses.has(pid) && startedAt >= since - 2 * TICK_MS && session === readStatus(process.pid)?.session
    && findNewMarks(readEnvironment(pid)).size === 0;
}
