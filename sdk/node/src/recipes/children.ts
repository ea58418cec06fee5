// Observes the child processes and worker threads of the program, and decides which locks they belong to. A child belongs to the locks
// of the flow that starts it, to a lock whose signal it gets, and to a stopped lock whose flow kills it.
import { ChildProcess } from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import { Worker } from "node:worker_threads";
import { isGuardStarting } from "../guard/launch.js";
import { createMark } from "../guard/marks.js";
import { findThreads } from "../guard/processes.js";
import { observeBlockingCommands } from "./blocking-commands.js";
import { Child, type Start } from "./child.js";
import { recordCommand } from "./environment.js";
import { findFlow, findInferredOwners } from "./flow.js";
import { held } from "./held.js";
import { type Command, findAbort, findRefusal, refuse } from "./refusal.js";
import { findSignals } from "./signal-owners.js";
import { recordMainProcesses } from "./thread-commands.js";

/** Node's `spawn`, and all functions that use it, call this method with their options. */
interface Spawner {
  spawn(this: ChildProcess, options: SpawnOptions): unknown;
}

interface SpawnOptions extends Command {
  file?: string;
  detached?: boolean;
  stdio?: unknown;
  killDescendants?: boolean;
}

const known = new WeakMap<ChildProcess | Worker, Child>();
const running = new Set<Child>();
let starts = 0;

// Programs create their pools before their first lock.
recordMainProcesses();
wrapMethods();
observeBlockingCommands();

/** Returns the number that the next child gets. */
export function countStarts(): number {
  return starts;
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
  const [{ spawn, kill, unref }, { terminate }] = [prototype, Worker.prototype];
  prototype.spawn = function (options) {
    if (isGuardStarting()) {
      return spawn.call(this, options);
    }

    const { signals, declared } = findSignals(options);
    const refusal = findRefusal(options ?? {}, declared) ?? findAbort(signals, declared);
    if (refusal) {
      return refuse(this, refusal, (file) => spawn.call(this, { ...options, file }));
    }

    const mayWork = held.size > 0 || (Array.isArray(options?.stdio) && options.stdio.includes("ipc"));
    const mark = mayWork && options?.envPairs && process.platform === "linux" ? createMark() : undefined;
    const result = spawn.call(this, mark ? { ...options, envPairs: [...options.envPairs!, `${mark}=1`] } : options);
    void (this.pid && recordCommand(options.envPairs, this.pid));
    const inferred = findInferredOwners(declared);
    const child = follow(new Child(this, starts++, { signals, mark, ...describe(options) }));
    if (child.hasExited) {
      inferred.forEach((jobs) => jobs.siblings.recordResult(false));
    } else {
      declared.forEach((jobs) => jobs.own(child));
      inferred.forEach((jobs) => jobs.own(child, false));
    }

    return result;
  };
  prototype.kill = function (...values) {
    return reportKill(this, () => kill.apply(this, values), values[0]);
  };
  prototype.unref = function () {
    unref.call(this);
    known.get(this)?.update();
  };
  Worker.prototype.terminate = function () {
    return reportKill(this, () => terminate.call(this));
  };
  process.kill = new Proxy(process.kill, { apply: (send, self, values) => (reportKillById(values), Reflect.apply(send, self, values)) });
  subscribe("worker_threads", (message) => {
    const child = follow(new Child((message as { worker: Worker }).worker, starts++, { thread: findThreads(process.pid).at(-1) }));
    findFlow().forEach((lock) => lock.jobs.own(child, false));
  });
}

/** execa opens a channel and detaches for its own purposes. Its processes are no workers of a pool. */
function describe(options: SpawnOptions): Start {
  return { isDetached: options.detached && !options.killDescendants, isScript: "forceKillAfterDelay" in options };
}

function reportKill<T>(handle: ChildProcess | Worker, send: () => T, signal: string | number = "SIGTERM"): T {
  const child = observe(handle);
  if (!child.hasExited && child.isEndedBy(signal)) {
    findFlow().filter((lock) => lock.isStopped).forEach((lock) => lock.jobs.own(child));
  }

  return child.kill(signal, send);
}

/** Programs stop a command by its id, or by that of its process group. Its descendants may have the signal too. */
function reportKillById([pid, signal]: unknown[]): void {
  const child = running.values().find(({ handle }) => handle instanceof ChildProcess && handle.pid === Math.abs(Number(pid)));
  void (child?.isEndedBy((signal ?? "SIGTERM") as string | number) && child.cutShort());
}
