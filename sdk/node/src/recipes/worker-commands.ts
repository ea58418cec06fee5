// The processes that the workers of pools start. A worker is a thread, or a process of `fork`. Node does not announce these processes to
// the program, so only their start time connects them to a lock.
import { uptime } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { isMainThread } from "node:worker_threads";
import { now } from "../time.js";
import { CHECK_MS, endDescendants, hasNewMark } from "./descendants.js";
import { findChildProcesses, findStartedBy, isRunning, type Process, readEnvironment, readSession } from "./processes.js";

/** The unit of start times. The uptime has the same precision. */
const TICK_MS = 10;

/** The processes of the main thread. */
export const mainProcesses = new Set<number>();

const endings = new Map<number, Promise<void>>();

/** Called once, when the client begins to observe the main thread's processes. */
export function recordMainProcesses(): void {
  findStartedBy(process.pid, process.pid).forEach(({ pid }) => mainProcesses.add(pid));
}

/**
 * Ends the processes that workers have started since a time, and have left behind. A worker that still runs can be about to end, so this
 * also waits a while for its processes. Returns nothing if there are none.
 */
export function endWorkerCommands(since: number, patienceMs: number): Promise<unknown> | undefined {
  const [children, deadline] = [isMainThread ? findChildProcesses(process.pid) : [], now() + patienceMs];
  const findCommands = (all: Process[], parent: number) => all.filter(({ pid, startTime }) =>
    (Number(startTime) + 2) * TICK_MS >= uptime() * 1000 - (now() - since) && readSession(pid) === readSession(parent));

  // Linux gives the processes of an ended thread to the main thread. The first process of a container also gets other orphans.
  const ofThreads = findCommands(children.filter(({ pid }) => !mainProcesses.has(pid) && !hasNewMark(pid)), process.pid)
    .map((one) => end(one, deadline, () => findStartedBy(process.pid, process.pid).some(({ pid }) => pid === one.pid)));
  const ofForks = children.filter(({ pid }) => readEnvironment(pid).some((one) => one.startsWith("NODE_CHANNEL_FD=")))
    .flatMap((fork) => findCommands(findChildProcesses(fork.pid), fork.pid).map((one) => end(one, deadline, () => !isRunning(fork))));
  return ofThreads.length + ofForks.length > 0 ? Promise.all([...ofThreads, ...ofForks]) : undefined;
}

async function end(command: Process, deadline: number, hasWorkerEnded: () => boolean): Promise<void> {
  while (!hasWorkerEnded()) {
    if (!isRunning(command) || now() >= deadline) {
      return;
    }

    await sleep(CHECK_MS);
  }

  const { pid } = command;
  if (!endings.has(pid)) {
    endings.set(pid, endDescendants(() => [command], () => "SIGTERM").finally(() => endings.delete(pid)));
  }

  await endings.get(pid);
}
