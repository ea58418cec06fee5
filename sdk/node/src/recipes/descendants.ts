// Killing a process does not reach its descendants, such as the command of a shell.
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { now } from "../time.js";
import { MARK, type ProcessTable } from "./process-table.js";
import { findChildProcesses, isRunning, type Process, readEnvironment, readSession, sendSignal } from "./processes.js";

export const CHECK_MS = 20;
export const SEARCH_MS = 100;

/** The last signal of each process that a lock waits for. A second SIGTERM could interrupt its cleanup. */
const sent = new Map<number, NodeJS.Signals>();

/** Returns a variable for the environment of a new process, which its descendants inherit. */
export function createMark(): string | undefined {
  return process.platform === "linux" ? `${MARK}${randomBytes(8).toString("hex")}=1` : undefined;
}

/** Returns whether a process has a mark that this one lacks. */
export function hasNewMark(pid: number): boolean {
  return readEnvironment(pid).some((one) => one.startsWith(MARK) && process.env[one.split("=")[0]!] === undefined);
}

/** Parents are first, so that a terminated shell starts no further command. */
export function findDescendants(parent: number): Process[] {
  return findChildProcesses(parent).flatMap(withDescendants);
}

/** Returns what a process has left in its own session, or with its mark in this one. A daemon has left both sessions. */
export function findOrphans(table: ProcessTable, parent: number, mark: string | undefined): Process[] {
  const own = readSession(process.pid);
  return table.filter(({ session, marks }) => session === parent || (mark !== undefined && session === own && marks.includes(mark)));
}

/**
 * Waits for the end of the processes that a search finds, and repeats that until none is left.
 * @param getSignal Returns the signal that is due. Each is sent once.
 * @param searchMs The time between further searches during the wait.
 */
export async function endDescendants(
  find: () => Promise<Process[]>, getSignal: () => NodeJS.Signals | undefined, searchMs = Infinity,
): Promise<void> {
  // A process shows no environment while it loads a program, so one search without a result proves nothing.
  for (let misses = 0; misses < 2; misses++) {
    await (misses > 0 ? sleep(CHECK_MS) : undefined);
    const left = (await find()).filter(isRunning).flatMap(withDescendants);
    for (let searchedAt = now(); left.some(isRunning); misses = -1) {
      const signal = getSignal();
      const due = left.filter((one) => signal && ![signal, "SIGKILL"].includes(sent.get(one.pid) ?? "") && isRunning(one));
      for (const one of expandParentsFirst(due)) {
        sent.set(one.pid, signal!);
        sendSignal(one.pid, signal!);
        left.push(one);
      }

      await sleep(CHECK_MS);
      if (now() - searchedAt >= searchMs) {
        left.push(...withoutCleanups(await find(), left));
        searchedAt = now();
      }
    }

    left.forEach(({ pid }) => sent.delete(pid));
  }
}

/**
 * Sends SIGTERM to processes and their descendants, without a wait. Those that have their signal can be cleaning up.
 * @returns Whether it has sent any.
 */
export function terminateAll(found: Process[]): boolean {
  const before = sent.size;
  const cleaning = new Set([...sent.keys()].flatMap(findDescendants).map(({ pid }) => pid));
  for (const { pid } of expandParentsFirst(found.filter(isRunning))) {
    if (!sent.has(pid) && !cleaning.has(pid)) {
      sent.set(pid, "SIGTERM");
      sendSignal(pid, "SIGTERM");
    }
  }

  return sent.size > before;
}

/** What a process starts after its signal is its cleanup. */
function withoutCleanups(found: Process[], signalled: Process[]): Process[] {
  const known = new Set(signalled.filter(isRunning).flatMap(withDescendants).map(({ pid }) => pid));
  return found.filter(({ pid }) => !known.has(pid));
}

/** Adds the descendants. A search can find a command before its script, which would then run its next step. */
function expandParentsFirst(found: Process[]): Process[] {
  const trees = found.map(withDescendants);
  const below = new Set(trees.flatMap((tree) => tree.slice(1)).map(({ pid }) => pid));
  const roots = trees.filter(([root]) => !below.has(root!.pid));
  return [...new Map([...roots, ...trees].flat().map((one) => [one.pid, one])).values()];
}

function withDescendants(parent: Process): Process[] {
  return [parent, ...findDescendants(parent.pid)];
}
