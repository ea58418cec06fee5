import { ChildProcess } from "node:child_process";
import { setImmediate } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { CoordinationError } from "../errors.js";
import { Condition } from "../signals.js";
import { describeChild, findKilled, untilEnded } from "./children.js";

export type Job = PromiseLike<unknown> | ChildProcess | Worker;

/** The work that keeps a lock beyond its holder's function: what the holder tracks, and the processes that the lock's signal kills. */
export class Jobs {
  readonly #running = new Set<{ name: string; outlivesExit: boolean }>();
  readonly #changed = new Condition();
  #isClosed = false;

  get names(): string[] {
    return [...new Set([...this.#running].map((job) => job.name))];
  }

  /** Whether a job would continue during `process.exit`. */
  get outlivesExit(): boolean {
    return [...this.#running].some((job) => job.outlivesExit);
  }

  /** A promise is replaced by a new one, so that its rejection is still reported if nothing handles it. */
  track(job: Job): Job {
    if (this.#isClosed) {
      throw new CoordinationError("the lock is already released; track a job before your function returns");
    }

    if (job instanceof ChildProcess || job instanceof Worker) {
      void this.#add(describeChild(job), true, untilEnded(job));
      return job;
    }

    if (typeof job?.then !== "function") {
      throw new TypeError("track needs a promise, a child process or a worker thread");
    }

    return this.#add("a tracked promise", false, Promise.resolve(job));
  }

  /** Aborts the lock's signal. `execFile` and its kin reject as soon as they have sent SIGTERM, while their process still works. */
  signal(abort: () => void): void {
    findKilled(abort).forEach(({ name, ended }) => void this.#add(name, true, ended));
  }

  /** Waits without a time limit. */
  async untilEnded(): Promise<void> {
    while (this.#running.size > 0) {
      await this.#changed.until(() => this.#running.size === 0);

      // The code that awaits a job can track the next one.
      await setImmediate();
    }
  }

  /** Waits for the jobs, and accepts no further ones. */
  async close(): Promise<void> {
    while (this.#running.size > 0) {
      await this.untilEnded();
    }

    this.#isClosed = true;
  }

  #add<T>(name: string, outlivesExit: boolean, ended: Promise<T>): Promise<T> {
    const job = { name, outlivesExit };
    this.#running.add(job);
    return ended.finally(() => {
      this.#running.delete(job);
      this.#changed.notify();
    });
  }
}
