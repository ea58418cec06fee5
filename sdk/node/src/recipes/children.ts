// Observes the child processes and worker threads of the program, and decides which locks they belong to. A child belongs to the locks
// of the flow that starts it, to a lock whose signal it gets, and to a stopped lock whose flow kills it.
import { ChildProcess } from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import { Worker } from "node:worker_threads";
import { findSources } from "../signals.js";
import { Child } from "./child.js";
import { createMark } from "./descendants.js";
import { findFlow } from "./flow.js";
import type { Jobs } from "./jobs.js";
import { recordMainProcesses } from "./thread-commands.js";

/** Node's `spawn`, and all functions that use it, call this method with their options. */
interface Spawner {
  spawn(this: ChildProcess, options: { envPairs?: string[]; stdio?: unknown }): unknown;
}

const known = new WeakMap<ChildProcess | Worker, Child>();
const running = new Set<Child>();
let starts = 0;
let locks = 0;

/** The signals of locks. */
export const signalOwners = new WeakMap<AbortSignal, Jobs>();

// Programs create their pools before their first lock.
recordMainProcesses();
wrapMethods();

/** Called when a lock is acquired. Returns the number that the next child gets. */
export function addLock(): number {
  locks++;
  return starts;
}

export function removeLock(): void {
  locks--;
}

/** Returns the children that run, from a number on. */
export function findChildren(first: number): Child[] {
  return [...running].filter((child) => child.number >= first && !child.hasExited);
}

/** One that has started before the import of this package is observed from now on. */
export function observe(handle: ChildProcess | Worker): Child {
  return known.get(handle) ?? follow(new Child(handle, -1));
}

function follow(child: Child): Child {
  known.set(child.handle, child);
  running.add(child);
  child.followExit(() => running.delete(child));
  return child;
}

/** The prototypes also reach the pools that are older than the import. */
function wrapMethods(): void {
  const prototype = ChildProcess.prototype as ChildProcess & Spawner;
  const [{ spawn, kill }, { terminate }] = [prototype, Worker.prototype];
  prototype.spawn = function (options) {
    // Libraries pass their own options on, such as the `cancelSignal` of execa.
    const signals = Object.values(options ?? {}).filter((value) => value instanceof AbortSignal);
    const mayWork = locks > 0 || (Array.isArray(options?.stdio) && options.stdio.includes("ipc"));
    const child = new Child(this, starts++, signals, mayWork && options?.envPairs ? createMark() : undefined);
    [...findFlow().map((lock) => lock.jobs), ...signals.flatMap(findSources).map((signal) => signalOwners.get(signal))]
      .forEach((jobs) => jobs?.own(child));
    try {
      return spawn.call(this, child.mark ? { ...options, envPairs: [...options.envPairs!, child.mark] } : options);
    } finally {
      follow(child);
    }
  };
  prototype.kill = function (...values) {
    reportKill(this, values[0]);
    return kill.apply(this, values);
  };
  Worker.prototype.terminate = function () {
    reportKill(this, "SIGTERM");
    return terminate.call(this);
  };
  subscribe("worker_threads", (message) => {
    const child = new Child((message as { worker: Worker }).worker, starts++);
    findFlow().forEach((lock) => lock.jobs.own(child));
    follow(child);
  });
}

function reportKill(handle: ChildProcess | Worker, signal: string | number = "SIGTERM"): void {
  const child = observe(handle);
  if (!child.hasExited && child.isEndedBy(signal)) {
    findFlow().filter((lock) => lock.isStopped).forEach((lock) => lock.jobs.own(child));
  }

  child.beforeKill(signal);
}
