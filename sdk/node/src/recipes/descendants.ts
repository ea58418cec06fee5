// Killing a process does not reach its descendants, such as the command of a shell.
import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

export const CHECK_MS = 20;

/** The start time distinguishes the processes that have had the same id. */
export interface Descendant {
  pid: number;
  startTime: string | undefined;
}

/** Sends SIGTERM to those that still run, and waits for their end. */
export async function endDescendants(descendants: Descendant[]): Promise<void> {
  const left = descendants.filter(isRunning).flatMap((one) => [one, ...findDescendants(one.pid)]);
  new Set(left.map((one) => one.pid)).forEach(terminate);
  await untilEnded(left);
}

/** Pauses a process during a step, so that it starts no child between the search for its descendants and its kill. */
export function whilePaused<T>(pid: number, step: () => T): T {
  const send = (signal: string) => process.platform === "linux" && attempt(() => process.kill(pid, signal));
  send("SIGSTOP");
  try {
    return step();
  } finally {
    send("SIGCONT");
  }
}

/** Finds them only on Linux. Parents are first, so that a terminated shell starts no further command. */
export function findDescendants(parent: number): Descendant[] {
  return findThreads(parent).flatMap((thread) => findStartedBy(parent, thread));
}

/** Returns whether a process runs and leads a process group, as a detached one does. */
export function leadsGroup(pid: number): boolean {
  return readStatus(pid)[2] === `${pid}`;
}

/**
 * Records the descendants of this process's threads. Call the result when a worker has exited, to end those of its thread.
 * Node does not reveal which thread that is. If several have ended, the result only waits.
 */
export function recordThreads(): () => Promise<void> {
  const found = findThreads(process.pid).map((thread) => ({ thread, descendants: findStartedBy(process.pid, thread) }));
  return () => {
    const left = findThreads(process.pid);
    const ended = found.filter(({ thread }) => !left.includes(thread)).map(({ descendants }) => descendants);
    return ended.length === 1 ? endDescendants(ended.flat()) : untilEnded(ended.flat());
  };
}

async function untilEnded(processes: Descendant[]): Promise<void> {
  while (processes.some(isRunning)) {
    await sleep(CHECK_MS);
  }
}

function findThreads(pid: number): string[] {
  return attempt(() => readdirSync(`/proc/${pid}/task`)) ?? [];
}

function findStartedBy(parent: number, thread: string): Descendant[] {
  const children = read(`/proc/${parent}/task/${thread}/children`).split(" ").filter(Boolean).map(Number);
  return children.flatMap((pid) => [{ pid, startTime: findStartTime(pid) }, ...findDescendants(pid)]);
}

function isRunning({ pid, startTime }: Descendant): boolean {
  return startTime !== undefined && findStartTime(pid) === startTime;
}

function findStartTime(pid: number): string | undefined {
  return readStatus(pid)[19];
}

/** Returns nothing for a process that has ended. The name of the program comes first in the file, and can contain spaces. */
function readStatus(pid: number): string[] {
  const fields = read(`/proc/${pid}/stat`).split(") ").at(-1)!.split(" ");
  return fields[0] === "Z" ? [] : fields;
}

function terminate(pid: number): void {
  attempt(() => process.kill(pid));
}

function read(path: string): string {
  return attempt(() => readFileSync(path, "latin1")) ?? "";
}

function attempt<T>(step: () => T): T | undefined {
  try {
    return step();
  } catch {
    // The process has just ended, or belongs to another user.
    return undefined;
  }
}
