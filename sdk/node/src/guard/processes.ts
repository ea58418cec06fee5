// Reads the processes of Linux. On other systems, it finds none.
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { uptime } from "node:os";

/** The precision of start times and of the uptime. */
export const TICK_MS = 10;

/** PF_EXITING of Linux. */
const EXITING_FLAG = 4;

/** The start time distinguishes the processes that have had the same id. */
export interface Process {
  pid: number;
  /** The uptime in milliseconds. */
  startedAt: number;
}

export interface Status extends Process {
  name: string;
  parent: number;
  group: number;
  session: number;
}

/** All processes share this clock. It includes the time in which the machine is suspended. */
export function readUptime(): number {
  return uptime() * 1000;
}

export function findProcessIds(): number[] {
  return readNumbers("/proc");
}

/** The oldest is first. The main thread has the id of its process. */
export function findThreads(pid: number): number[] {
  return readNumbers(`/proc/${pid}/task`);
}

export function findOwnThread(): number {
  return Number(attempt(() => readlinkSync("/proc/thread-self"))?.split("/").at(-1));
}

export function findStartedBy(parent: number, thread: number): number[] {
  return (read(`/proc/${parent}/task/${thread}/children`) ?? "").split(" ").filter(Boolean).map(Number);
}

/** The main thread is read last, because it inherits the children of the others. */
export function findChildProcesses(parent: number): Status[] {
  return findThreads(parent).toReversed().flatMap((thread) => findStartedBy(parent, thread)).flatMap((pid) => readStatus(pid) ?? []);
}

export function findDescendants(parent: number): Status[] {
  return findChildProcesses(parent).flatMap((child) => [child, ...findDescendants(child.pid)]);
}

export function isRunning({ pid, startedAt }: Process): boolean {
  return readStatus(pid)?.startedAt === startedAt;
}

/** Whether its main thread is ending, or has ended. Its children then move from thread to thread. */
export function isExiting(pid: number): boolean {
  const [, flags] = /.*\) (?:\S+ ){6}(\d+)/s.exec(read(`/proc/${pid}/stat`) ?? "") ?? [];
  return flags === undefined || (Number(flags) & EXITING_FLAG) !== 0;
}

/** Whether a signal or a debugger has stopped it. */
export function isFrozen(pid: number): boolean {
  return /^t$/i.test(/.*\) (.)/s.exec(read(`/proc/${pid}/stat`) ?? "")?.[1] ?? "");
}

/** Returns nothing for a process that has ended. */
export function readStatus(pid: number): Status | undefined {
  const [, name, rest] = /\((.*)\) ([^Z].*)/s.exec(read(`/proc/${pid}/stat`) ?? "") ?? [];
  const fields = rest?.split(" ").map(Number);
  return fields && { pid, name: name!, parent: fields[1]!, group: fields[2]!, session: fields[3]!, startedAt: fields[19]! * TICK_MS };
}

/** Returns the variables with which its program has started. Those of another user's process are secret. */
export function readEnvironment(pid: number): string[] | undefined {
  return read(`/proc/${pid}/environ`)?.split("\0");
}

/** Runs a step that fails if a process or file is gone, or belongs to another user. */
export function attempt<T>(step: () => T): T | undefined {
  try {
    return step();
  } catch {
    return undefined;
  }
}

function readNumbers(directory: string): number[] {
  return process.platform === "linux" ? (attempt(() => readdirSync(directory)) ?? []).map(Number).filter(Boolean) : [];
}

function read(path: string): string | undefined {
  return process.platform === "linux" ? attempt(() => readFileSync(path, "latin1")) : undefined;
}
