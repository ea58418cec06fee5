// Reads the processes of Linux. On other systems, it finds none.
import { readdirSync, readFileSync } from "node:fs";

/** The start time distinguishes the processes that have had the same id. */
export interface Process {
  pid: number;
  startTime: string | undefined;
}

export function findProcessIds(): number[] {
  return process.platform === "linux" ? readNumbers("/proc") : [];
}

/** The main thread has the id of its process. It is read last, because it inherits the children of the others. */
export function findChildProcesses(parent: number): Process[] {
  const threads = readNumbers(`/proc/${parent}/task`).filter((thread) => thread !== parent);
  return [...threads, parent].flatMap((thread) => findStartedBy(parent, thread));
}

export function findStartedBy(parent: number, thread: number): Process[] {
  return read(`/proc/${parent}/task/${thread}/children`).split(" ").filter(Boolean).map(Number).map(identify);
}

export function identify(pid: number): Process {
  return { pid, startTime: readStatus(pid)[19] };
}

export function isRunning({ pid, startTime }: Process): boolean {
  return startTime !== undefined && identify(pid).startTime === startTime;
}

export function readSession(pid: number): number {
  return Number(readStatus(pid)[3]);
}

/** Returns the variables with which its program has started. */
export function readEnvironment(pid: number): string[] {
  return read(`/proc/${pid}/environ`).split("\0");
}

export function sendSignal(pid: number, signal: NodeJS.Signals): void {
  attempt(() => process.kill(pid, signal));
}

/** Returns nothing for a process that has ended. The name of the program comes first in the file, and can contain spaces. */
function readStatus(pid: number): string[] {
  const fields = read(`/proc/${pid}/stat`).split(") ").at(-1)!.split(" ");
  return fields[0] === "Z" ? [] : fields;
}

function readNumbers(directory: string): number[] {
  return (attempt(() => readdirSync(directory)) ?? []).map(Number).filter(Boolean);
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
