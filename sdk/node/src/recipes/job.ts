import type { ChildProcess } from "node:child_process";
import type { Worker } from "node:worker_threads";
import { createMarker, type Descendant, findGroup, findSession } from "./descendants.js";

/** Other signals, such as SIGHUP, do not ask a process to end. */
const STOP_SIGNALS: unknown[] = [undefined, "SIGTERM", "SIGKILL", "SIGINT", "SIGQUIT", 15, 9, 2, 3];

/** The jobs that `process.kill` can reach. A process group can outlive its child, so a job stays here until it is collected. */
const processes = new Set<WeakRef<Job>>();
const collected = new FinalizationRegistry<WeakRef<Job>>((reference) => processes.delete(reference));
let isObservingKill = false;

/** What another process needs to find a job's processes. */
export interface JobTrace {
  /** The child, unless it has ended. */
  child: number | undefined;
  marker: string;
  session: number;
}

/** A child process with its descendants, or a worker thread. A `Scope` creates it, and learns of its interruption and its end. */
export class Job {
  name = "a worker thread";
  isRunning = true;
  /** Whether the program has tried to end it, or a signal has killed it. */
  isInterrupted = false;
  /** After `unref`, it keeps neither the process nor a lock. */
  isReferenced = true;
  readonly #marker = createMarker();
  readonly #onChange: (job: Job) => void;
  #child: ChildProcess | undefined;
  #isDetached = false;

  private constructor(handle: ChildProcess | Worker, onChange: (job: Job) => void) {
    this.#onChange = onChange;
    before(handle, "ref", () => (this.isReferenced = true));
    before(handle, "unref", () => (this.isReferenced = false));
    handle.once("exit", (_: unknown, signal: unknown) => {
      this.isRunning = false;
      this.isInterrupted ||= Boolean(signal);
      onChange(this);
    });
  }

  /** Node announces a child before it spawns it, so its environment can still change. */
  static followProcess(child: ChildProcess, onChange: (job: Job) => void): Job {
    const job = new Job(child, onChange);
    before(child, "spawn", (options: { file: string; envPairs?: string[]; detached?: boolean }) => {
      options.envPairs?.push(`${job.#marker}=1`);
      [job.#child, job.#isDetached] = [child, Boolean(options.detached)];

      // A failed spawn has no pid, and no event `exit`.
      queueMicrotask(() => {
        job.isRunning &&= child.pid !== undefined;
        job.name = `the process ${options.file} (${child.pid})`;
      });
    });
    before(child, "kill", (signal: unknown) => isStopSignal(signal) && job.#interrupt());
    const reference = new WeakRef(job);
    processes.add(reference);
    collected.register(job, reference);
    Job.#observeKill();
    return job;
  }

  static followWorker(worker: Worker, onChange: (job: Job) => void): Job {
    const job = new Job(worker, onChange);
    before(worker, "terminate", () => job.#interrupt());
    return job;
  }

  /** A daemon, such as an SSH agent, starts its own session, and is not included. */
  includes({ marker, session, pid }: Descendant): boolean {
    return marker === this.#marker && session === this.#findSession() && pid !== this.#child?.pid;
  }

  /** Returns nothing for a worker thread. */
  trace(): JobTrace[] {
    const child = this.#child?.pid;
    return child ? [{ child: this.isRunning ? child : undefined, marker: this.#marker, session: this.#findSession()! }] : [];
  }

  /** A `kill` that was imported earlier still calls `process._kill`. In Jest, `process` is a copy, and only its `kill` is called. */
  static #observeKill(): void {
    for (const name of isObservingKill ? [] : ["kill", "_kill"].filter((one) => one in process)) {
      before(process, name, (target: unknown, signal: unknown) => isStopSignal(signal) && Job.#interruptAll(Number(target)));
    }

    isObservingKill = true;
  }

  /** A negative target is a process group, and 0 is the group of this process. */
  static #interruptAll(target: number): void {
    const isOwnGroup = target === 0 || (target < 0 && -target === findGroup(process.pid));
    for (const job of [...processes].flatMap((reference) => reference.deref() ?? [])) {
      if (isOwnGroup ? !job.#isDetached : job.#child?.pid === Math.abs(target)) {
        job.#interrupt();
      }
    }
  }

  #findSession(): number | undefined {
    return this.#isDetached ? this.#child?.pid : findSession(process.pid);
  }

  #interrupt(): void {
    this.isInterrupted = true;
    this.#onChange(this);
  }
}

function isStopSignal(signal: unknown): boolean {
  return STOP_SIGNALS.includes(typeof signal === "string" ? signal.toUpperCase() : signal);
}

/** Observes the calls of a method on one object. */
function before<T>(owner: object, name: string, observe: (first: T, second: unknown) => unknown): void {
  const original = Reflect.get(owner, name) as (...values: unknown[]) => unknown;
  const value = (...values: unknown[]) => {
    observe(values[0] as T, values[1]);
    return original.apply(owner, values);
  };
  Object.defineProperty(owner, name, { value, writable: true, configurable: true });
}
