// Observes the child processes and worker threads of the program.
import { AsyncLocalStorage } from "node:async_hooks";
import { ChildProcess } from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import { clearInterval, setImmediate, setInterval } from "node:timers";
import type { Worker } from "node:worker_threads";
import { CHECK_MS, type Descendant, endDescendants, findDescendants, leadsGroup, recordThreads, whilePaused } from "./descendants.js";
import { findLocks } from "./flow.js";

/** Other signals, such as SIGHUP, do not ask a process to end. */
const END_SIGNALS = /^(undefined|SIGTERM|SIGKILL|SIGINT|SIGQUIT|15|9|2|3)$/i;

/** A search in a process with many threads takes some tenths of a millisecond. */
const SEARCH_MS = 100;

type OnKill = (child: Child) => void;

const running = new Map<ChildProcess | Worker, Child>();
let starts: number | undefined;

/** The receivers for the signals to all children. */
export const killListeners = new Set<(child: Child, isEndSignal: boolean) => void>();

/** The receiver for the processes of the current asynchronous function. It costs nothing until its first use. */
const killReceiver = new AsyncLocalStorage<OnKill>();

/** A process or worker thread. */
export class Child {
  /** The locks of the flow that has started it. */
  readonly locks = findLocks();
  /** Whether the program has asked it to end. Node's `killed` is also set by other signals. */
  isKilled = false;
  /** Whether it keeps a lock. */
  isTracked = false;
  /** Whether it has started in this turn of the event loop. */
  isNew = true;
  readonly #onKill = killReceiver.getStore();
  readonly #descendants = new Map<number, Descendant>();
  readonly #threads: (() => Promise<void>)[] = [];
  #ended: Promise<void> | undefined;

  /** @param number The count of earlier starts. */
  constructor(readonly handle: ChildProcess | Worker, readonly number: number) {
    running.set(handle, this);
    setImmediate(() => (this.isNew = false));

    // Node announces a child before it has started.
    queueMicrotask(() => void this.#untilExited().then(() => running.delete(handle)));
    if (handle instanceof ChildProcess) {
      const kill = handle.kill.bind(handle);
      handle.kill = (...values) => (this.hasExited || values[0] === 0 ? kill(...values) : this.#kill(values[0], () => kill(...values)));
    } else {
      const terminate = handle.terminate.bind(handle);
      handle.terminate = () => (this.hasExited ? terminate() : this.#kill(undefined, terminate));
    }
  }

  get name(): string {
    return this.handle instanceof ChildProcess ? `the process ${this.handle.spawnfile} (${this.handle.pid})` : "a worker thread";
  }

  /** A failed spawn has no id, and no event `exit`. */
  get hasExited(): boolean {
    const { handle } = this;
    return handle instanceof ChildProcess ? !handle.pid || (handle.exitCode ?? handle.signalCode) !== null : handle.threadId === -1;
  }

  /** After its exit, they can no longer be found. */
  recordDescendants(): void {
    if (this.hasExited) {
      return;
    }

    if (this.handle instanceof ChildProcess) {
      findDescendants(this.handle.pid!).forEach((one) => this.#descendants.set(one.pid, one));
    } else {
      this.#threads.push(recordThreads());
    }
  }

  /** Waits for its exit, and then ends the recorded descendants. It can first stop them in its own way. */
  untilEnded(): Promise<void> {
    return (this.#ended ??= this.handle instanceof ChildProcess ? this.#followTree(this.handle) : this.#followThread(this.handle));
  }

  /** A process can start others while it stops, and a kill of its group is only noticed afterwards. */
  async #followTree(process: ChildProcess): Promise<void> {
    let latest: Descendant[] = [];
    const search = () => {
      const found = findDescendants(process.pid!);
      latest = leadsGroup(process.pid!) ? found : latest;
    };
    const timers = [
      setInterval(() => this.isKilled && this.recordDescendants(), CHECK_MS).unref(),
      leadsGroup(process.pid!) ? setInterval(search, SEARCH_MS).unref() : undefined,
    ];
    await this.#untilExited();
    timers.forEach((timer) => clearInterval(timer));
    await endDescendants([...this.#descendants.values(), ...(process.exitCode === 0 ? [] : latest)]);
  }

  /** The processes of a worker outlive its thread. Node announces them only on that thread. */
  async #followThread(worker: Worker): Promise<void> {
    let [latest, exitCode] = [[recordThreads()], 0];
    worker.once("exit", (code) => (exitCode = code));

    // The last search can follow the end of the thread.
    const timer = setInterval(() => (latest = [latest.at(-1)!, recordThreads()]), SEARCH_MS).unref();
    await this.#untilExited();
    clearInterval(timer);
    await Promise.all([...this.#threads, ...(exitCode === 0 ? [] : latest)].map((end) => end()));
  }

  #kill<T>(signal: string | number | undefined, send: () => T): T {
    if (!END_SIGNALS.test(String(signal))) {
      killListeners.forEach((listener) => listener(this, false));
      return send();
    }

    const step = () => {
      this.recordDescendants();
      return send();
    };
    this.isKilled = true;
    this.#onKill?.(this);
    killListeners.forEach((listener) => listener(this, true));
    return this.isTracked && this.handle instanceof ChildProcess ? whilePaused(this.handle.pid!, step) : step();
  }

  async #untilExited(): Promise<void> {
    await (this.hasExited ? undefined : new Promise((resolve) => this.handle.once("exit", resolve)));
  }
}

/** Returns the number that the next child gets. */
export function countStarts(): number {
  if (starts === undefined) {
    starts = 0;
    subscribe("child_process", (message) => new Child((message as { process: ChildProcess }).process, starts!++));
    subscribe("worker_threads", (message) => new Child((message as { worker: Worker }).worker, starts!++));
  }

  return starts;
}

/** Returns the children that run, from a number on. */
export function findChildren(first = -1): Child[] {
  return [...running.values()].filter((child) => child.number >= first && !child.hasExited);
}

/** One that has started before the first lock is observed from now on. */
export function observe(handle: ChildProcess | Worker): Child {
  return running.get(handle) ?? new Child(handle, -1);
}

/** Runs a function, and reports each of its processes that is killed, as a timeout does. The function can end before them. */
export function reportKills<T>(start: () => T, onKill: OnKill): T {
  return killReceiver.run(onKill, start);
}
