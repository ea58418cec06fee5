// Finds the processes that a child has started. A shell can end before them, so they all inherit an environment variable.
import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";

const MARKERS = /COORDINATION_JOB_[\da-f]{32}/g;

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
  return pids.flatMap((pid) => (read(pid, "environ").match(MARKERS) ?? []).map((marker) => ({ pid, session: findSession(pid), marker })));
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

function readStatus(pid: number, field: number): number {
  // The name of the program comes first, and can contain spaces.
  return Number(read(pid, "stat").split(") ").at(-1)!.split(" ")[field]);
}

function read(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "latin1");
  } catch {
    // It has just ended, or belongs to another user.
    return "";
  }
}
