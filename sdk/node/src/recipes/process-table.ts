// Lists all processes. That blocks the event loop, and with it the renewals, so all locks share one list.
import { setTimeout as sleep } from "node:timers/promises";
import { now } from "../time.js";
import { findProcessIds, identify, type Process, readEnvironment, readSession } from "./processes.js";

export const MARK = "COORDINATION_MARK_";

export type ProcessTable = readonly (Process & { session: number; marks: string[] })[];

let next: Promise<ProcessTable> | undefined;
let notBefore = 0;

export function readTable(): ProcessTable {
  return findProcessIds().map((pid) => Object.assign(identify(pid), {
    session: readSession(pid), marks: readEnvironment(pid).filter((variable) => variable.startsWith(MARK)),
  }));
}

/** Returns a list that is read after this call. Lists take at most half of the event loop's time. */
export function awaitTable(): Promise<ProcessTable> {
  return (next ??= sleep(Math.max(0, notBefore - now())).then(() => {
    next = undefined;
    const [began, table, ended] = [now(), readTable(), now()];
    notBefore = ended + (ended - began);
    return table;
  }));
}

/** For synchronous code. Returns a function that reads one list, at its first call. */
export function deferTable(): () => ProcessTable {
  let table: ProcessTable | undefined;
  return () => (table ??= readTable());
}
