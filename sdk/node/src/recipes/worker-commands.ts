// The processes that the workers of pools start. A worker is a thread, or a process of `fork`. Node does not announce these processes to
// the program, so only their start time connects them to a lock.
import { uptime } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { isMainThread } from "node:worker_threads";
import { now } from "../time.js";
import { CHECK_MS, endDescendants, hasNewMark } from "./descendants.js";
import { findChildProcesses, findStartedBy, identify, isRunning, type Process, readEnvironment, readSession } from "./processes.js";

/** The unit of start times. The uptime has the same precision. */
const TICK_MS = 10;

/** The processes of the main thread, and those that it has inherited from workers of no lock. */
export const mainProcesses = new Set<number>();

/** The forks that run or have just failed, each with the search for what it has left behind. */
export const forks = new Map<number, () => Process[]>();

/** The threads that are terminated, and since when. One that runs a synchronous command ends only after it. */
export const endingThreads = new Map<unknown, number>();

export function recordMainProcesses(): void {
  findStartedBy(process.pid, process.pid).forEach(({ pid }) => mainProcesses.add(pid));
}

/**
 * Ends the processes that workers have started since a time, and have left behind. A worker that still runs can be about to end, so this
 * also waits a while for its processes. Returns nothing if there are none.
 * @param report Called before a process gets its signal, or when the wait for it ends.
 */
export function endWorkerCommands(
  since: number, patienceMs: number, report: (pid: number, isLeftBehind: boolean) => void,
): Promise<unknown> | undefined {
  const [children, deadline] = [isMainThread ? findChildProcesses(process.pid) : [], now() + patienceMs];
  const end = async (command: Process, isLeftBehind: () => boolean) => {
    while (!isLeftBehind() && isRunning(command) && (now() < deadline || [...endingThreads.values()].some((time) => time >= since))) {
      await sleep(CHECK_MS);
    }

    if (isRunning(command)) {
      const isEnded = isLeftBehind();
      report(command.pid, isEnded);
      await (isEnded ? endDescendants(() => [command], () => "SIGTERM") : undefined);
    }
  };

  // Linux gives the processes of an ended thread to the main thread. The first process of a container also gets other orphans.
  const ends = children.filter((one) => !mainProcesses.has(one.pid) && isCommand(one, process.pid, since) && !hasNewMark(one.pid))
    .map((one) => end(one, () => findStartedBy(process.pid, process.pid).some(({ pid }) => pid === one.pid)));

  // Forks that are older than the import of this package are not observed.
  const running = children.map(({ pid }) => pid).filter((pid) => readEnvironment(pid).some((one) => one.startsWith("NODE_CHANNEL_FD=")));
  for (const fork of [...new Set([...running, ...forks.keys()])].map(identify)) {
    const found = [...findChildProcesses(fork.pid), ...((!isRunning(fork) && forks.get(fork.pid)?.()) || [])];
    ends.push(...found.filter((one) => isCommand(one, fork.pid, since)).map((one) => end(one, () => !isRunning(fork))));
  }

  return ends.length > 0 ? Promise.all(ends) : undefined;
}

/** A detached process has its own session. */
function isCommand({ pid, startTime }: Process, worker: number, since: number): boolean {
  return (Number(startTime) + 2) * TICK_MS >= uptime() * 1000 - (now() - since)
    && [worker, readSession(process.pid)].includes(readSession(pid));
}
