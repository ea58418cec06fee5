import type { ChildProcess } from "node:child_process";
import type { Worker } from "node:worker_threads";
import { createMarker, type Descendant, findSession } from "./descendants.js";

/** Other signals, such as SIGHUP, do not ask a process to end. */
const STOP_SIGNALS: unknown[] = [undefined, "SIGTERM", "SIGKILL", "SIGINT", "SIGQUIT", 15, 9, 2, 3];

/** A child process with its descendants, or a worker thread. */
export class Job {
  name = "a worker thread";
  isRunning = true;
  /** Whether the program has tried to end it, or a signal has killed it. */
  isInterrupted = false;
  /** After `unref`, it keeps neither the process nor a lock. */
  isReferenced = true;
  readonly #marker = createMarker();
  #session: number | undefined;
  #pid: number | undefined;

  private constructor(handle: ChildProcess | Worker) {
    before(handle, "ref", () => (this.isReferenced = true));
    before(handle, "unref", () => (this.isReferenced = false));
    handle.once("exit", (_: unknown, signal: unknown) => {
      this.isRunning = false;
      this.isInterrupted ||= Boolean(signal);
    });
  }

  /** Node announces a child before it spawns it, so its environment can still change. */
  static followProcess(child: ChildProcess, onInterrupt: (job: Job) => void): Job {
    const job = new Job(child);
    before(child, "spawn", (options: { file: string; envPairs?: string[]; detached?: boolean }) => {
      options.envPairs?.push(`${job.#marker}=1`);

      // A failed spawn has no pid, and no event `exit`.
      queueMicrotask(() => {
        job.#pid = child.pid;
        job.isRunning &&= child.pid !== undefined;
        job.name = `the process ${options.file} (${child.pid})`;
        job.#session = options.detached ? child.pid : findSession(process.pid);
      });
    });
    before(child, "kill", (signal: unknown) => STOP_SIGNALS.includes(signal) && onInterrupt(job));
    return job;
  }

  static followWorker(worker: Worker, onInterrupt: (job: Job) => void): Job {
    const job = new Job(worker);
    before(worker, "terminate", () => onInterrupt(job));
    return job;
  }

  /** A daemon, such as an SSH agent, starts its own session, and is not included. */
  includes({ marker, session, pid }: Descendant): boolean {
    return marker === this.#marker && session === this.#session && pid !== this.#pid;
  }
}

/** Observes the calls of a method on one object. */
function before<T>(owner: object, name: string, observe: (argument: T) => unknown): void {
  const original = Reflect.get(owner, name) as (...values: unknown[]) => unknown;
  const value = (...values: unknown[]) => {
    observe(values[0] as T);
    return original.apply(owner, values);
  };
  Object.defineProperty(owner, name, { value, writable: true, configurable: true });
}
