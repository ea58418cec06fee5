// Observes child processes and worker threads. Killing a process does not reach its descendants, such as the command of a shell.
import { AsyncLocalStorage } from "node:async_hooks";
import { ChildProcess } from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import { readdirSync, readFileSync } from "node:fs";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import type { Worker } from "node:worker_threads";

const CHECK_MS = 20;

/** Other signals, such as SIGHUP, do not ask a process to end. */
const END_SIGNALS = /^(undefined|SIGTERM|SIGKILL|SIGINT|SIGQUIT|15|9|2|3)$/i;

type Child = ChildProcess | Worker;

/** The start time distinguishes the processes that have had the same id. */
interface Descendant {
  pid: number;
  startTime: string | undefined;
}

/** The children that run, with the count of earlier starts. */
const running = new Map<Child, number>();
let starts: number | undefined;

type OnKill = (child: ChildProcess, end: () => Promise<void>) => void;

/** The receiver for the processes of the current asynchronous function. It costs nothing until its first use. */
const killReceiver = new AsyncLocalStorage<OnKill>();

/** Returns a function that tells whether a child runs that has started after this call. */
export function watchChildren(): () => boolean {
  if (starts === undefined) {
    starts = 0;
    subscribe("child_process", (message) => follow((message as { process: ChildProcess }).process));
    subscribe("worker_threads", (message) => follow((message as { worker: Worker }).worker));
  }

  const first = starts;
  return () => [...running].some(([child, index]) => index >= first && !hasEnded(child));
}

/**
 * Returns a wait for each process that the caller may kill next, with its descendants.
 * Libraries such as execa kill a few microtasks later, so the others end after one turn of the event loop.
 */
export function expectKills(): { name: string; ended: Promise<void> }[] {
  const alive = [...running.keys()].filter((child) => child instanceof ChildProcess).filter((child) => child.pid && !child.killed);
  const trees = alive.map((child) => ({ child, descendants: findDescendants(child.pid!) }));
  return trees.map(({ child, descendants }) => ({
    name: describeChild(child),
    ended: setImmediate().then(() => (child.killed ? endTree(child, descendants) : undefined)),
  }));
}

/** Runs a function, and reports each of its processes that is killed, as a timeout does. The function can end before them. */
export function reportKills<T>(start: () => T, onKill: OnKill): T {
  return killReceiver.run(onKill, start);
}

export function describeChild(child: Child): string {
  return child instanceof ChildProcess ? `the process ${child.spawnfile} (${child.pid})` : "a worker thread";
}

/** Waits for a child, and for the descendants that it has when the program kills it. */
export function followTree(child: Child): Promise<void> {
  if (!(child instanceof ChildProcess)) {
    return untilEnded(child);
  }

  const descendants: Descendant[] = [];
  beforeKill(child, (found) => descendants.push(...found));
  return endTree(child, descendants);
}

function beforeKill(child: ChildProcess, receive: (descendants: Descendant[]) => void): void {
  const kill = child.kill.bind(child);
  child.kill = (...values) => {
    if (END_SIGNALS.test(String(values[0])) && !hasEnded(child)) {
      receive(findDescendants(child.pid!));
    }

    return kill(...values);
  };
}

async function untilEnded(child: Child): Promise<void> {
  await (hasEnded(child) ? undefined : new Promise((resolve) => child.once("exit", resolve)));
}

/** Node announces a child before it has started. */
function follow(child: Child): void {
  running.set(child, starts!++);
  queueMicrotask(() => void untilEnded(child).then(() => running.delete(child)));
  const onKill = killReceiver.getStore();
  if (onKill && child instanceof ChildProcess) {
    beforeKill(child, (descendants) => onKill(child, () => endTree(child, descendants)));
  }
}

/** A failed spawn has no id, and no event `exit`. */
function hasEnded(child: Child): boolean {
  return child instanceof ChildProcess ? !child.pid || (child.exitCode ?? child.signalCode) !== null : child.threadId === -1;
}

/** The child can first stop its descendants in its own way. */
async function endTree(child: ChildProcess, descendants: Descendant[]): Promise<void> {
  await untilEnded(child);
  const left = descendants.filter(isRunning).flatMap((one) => [one, ...findDescendants(one.pid)]);
  new Set(left.map((one) => one.pid)).forEach(terminate);
  while (left.some(isRunning)) {
    await sleep(CHECK_MS);
  }
}

/** Finds them only on Linux. Parents are first, so that a terminated shell starts no further command. */
function findDescendants(parent: number): Descendant[] {
  const threads = attempt(() => readdirSync(`/proc/${parent}/task`)) ?? [];
  const children = threads.flatMap((thread) => read(`/proc/${parent}/task/${thread}/children`).split(" ")).filter(Boolean).map(Number);
  return children.flatMap((pid) => [{ pid, startTime: findStartTime(pid) }, ...findDescendants(pid)]);
}

function isRunning({ pid, startTime }: Descendant): boolean {
  return startTime !== undefined && findStartTime(pid) === startTime;
}

/** Returns nothing for a process that has ended. The name of the program comes first in the file, and can contain spaces. */
function findStartTime(pid: number): string | undefined {
  const fields = read(`/proc/${pid}/stat`).split(") ").at(-1)!.split(" ");
  return fields[0] === "Z" ? undefined : fields[19];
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
