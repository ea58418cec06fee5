// The processes that a worker thread leaves behind. Node does not announce them, but Linux gives them to the main thread.
import { uptime } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { isMainThread } from "node:worker_threads";
import { now } from "../time.js";
import { CHECK_MS, endDescendants, hasNewMark } from "./descendants.js";
import { findChildProcesses, findStartedBy, isRunning, type Process, readSession } from "./processes.js";

/** The unit of start times. The uptime has the same precision. */
const TICK_MS = 10;

/** The event `exit` of a thread and the move of its processes are at most this far apart. */
export const THREAD_END_MS = 200;

/** The processes of the main thread, and those that it has inherited from threads of no lock. */
export const mainProcesses = new Set<number>();

export function recordMainProcesses(): void {
  findStartedBy(process.pid, process.pid).forEach(({ pid }) => mainProcesses.add(pid));
}

/** Called at the exit of a thread. Ends the processes that it has started since a time. */
export async function endThreadCommands(since: number): Promise<void> {
  const deadline = now() + THREAD_END_MS;
  const end = async (command: Process) => {
    while (!isInherited(command) && isRunning(command) && now() < deadline) {
      await sleep(CHECK_MS);
    }

    await (isInherited(command) ? endDescendants(async () => [command], () => "SIGTERM") : undefined);
  };

  await Promise.all((isMainThread ? findChildProcesses(process.pid) : []).filter((one) => isCommand(one, since)).map(end));
}

function isInherited(command: Process): boolean {
  return findStartedBy(process.pid, process.pid).some(({ pid }) => pid === command.pid);
}

/** A detached process has its own session. The first process of a container also inherits other orphans, which have a mark. */
function isCommand({ pid, startTime }: Process, since: number): boolean {
  return !mainProcesses.has(pid) && (Number(startTime) + 2) * TICK_MS >= uptime() * 1000 - (now() - since)
    && readSession(pid) === readSession(process.pid) && !hasNewMark(pid);
}
