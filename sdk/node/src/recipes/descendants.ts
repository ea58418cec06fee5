// Finds the processes that a child has started. A shell can end before them, so they all inherit an environment variable.
import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";

const MARKERS = /COORDINATION_JOB_[\da-f]{32}/g;
const LOAD_WAITS_MAX = 1000;

export interface Descendant {
  pid: number;
  session: number;
  marker: string;
}

export function createMarker(): string {
  return `COORDINATION_JOB_${randomUUID().replaceAll("-", "")}`;
}

/** Returns the running processes that have a marker, of all or of the given ones. It finds them only on Linux. */
export function findDescendants(pids = listProcesses()): Descendant[] {
  return pids.flatMap((pid) => (readVariables(pid).match(MARKERS) ?? []).map((marker) => ({ pid, session: findSession(pid), marker })));
}

export function findSession(pid: number): number {
  return readStatus(pid, 3);
}

export function findGroup(pid: number): number {
  return readStatus(pid, 2);
}

export function terminate(pid: number): void {
  try {
    process.kill(pid);
  } catch {
    // It has just ended, or belongs to another user.
  }
}

function listProcesses(): number[] {
  try {
    return readdirSync("/proc").map(Number).filter(Boolean);
  } catch {
    // The system has no /proc. Only the children themselves keep a lock.
    return [];
  }
}

/** They are empty while the kernel loads a new program. So an empty result counts only if the same program was loaded all the time. */
function readVariables(pid: number): string {
  for (let waits = 0, before = ""; waits < LOAD_WAITS_MAX; waits++) {
    const variables = read(pid, "environ");
    if (variables) {
      return variables;
    }

    const { 20: size = "0", 23: code, 25: stack } = readFields(pid);
    if (size !== "0" && code === "0") {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
    } else if (size === "0" || before === `${code} ${stack}`) {
      break;
    }

    before = `${code} ${stack}`;
  }

  return "";
}

function readStatus(pid: number, field: number): number {
  return Number(readFields(pid)[field]);
}

function readFields(pid: number): string[] {
  // The name of the program comes first, and can contain spaces.
  return read(pid, "stat").split(") ").at(-1)!.split(" ");
}

function read(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "latin1");
  } catch {
    // It has just ended, or belongs to another user.
    return "";
  }
}
