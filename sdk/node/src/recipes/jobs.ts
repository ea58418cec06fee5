import { ChildProcess } from "node:child_process";
import { setImmediate } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import type { Context } from "../context.js";
import { CoordinationError, ignore } from "../errors.js";
import { Condition } from "../signals.js";
import { after } from "../time.js";
import { describeChild, expectKills, followTree, reportKills } from "./children.js";

export type Job = PromiseLike<unknown> | ChildProcess | Worker;

/** A promise that knows whether the program has asked for its outcome. */
class Outcome<T> extends Promise<T> {
  isRead = false;

  // oxlint-disable-next-line unicorn/no-thenable
  override then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null, onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.isRead = true;
    return super.then(onValue, onError);
  }
}

/** The work that keeps a lock beyond its holder's function: what the holder tracks, and the processes that the lock's signal kills. */
export class Jobs {
  readonly #running = new Set<{ name: string }>();
  readonly #changed = new Condition();
  #isClosed = false;

  /** @param isStop Returns whether the lock's signal has caused an error. */
  constructor(readonly context: Context, readonly key: string, readonly isStop: (error: unknown) => boolean) {}

  get isEmpty(): boolean {
    return this.#running.size === 0;
  }

  track(start: Job | (() => Job)): Job {
    if (this.#isClosed) {
      const error = new CoordinationError(`${this.key} is already released; track a job before your function ends`);
      if (typeof start !== "function") {
        // A caller such as `Promise.all` can drop the error. The job's own failure must not end the process.
        this.context.warn("a job runs without its lock; pass a function to track, which then does not start it", error);
        void Promise.resolve(start).catch(ignore);
      }

      throw error;
    }

    const onKill = (child: ChildProcess, end: () => Promise<void>) => this.#isClosed || this.#add(describeChild(child), end());
    const job = typeof start === "function" ? reportKills(start, onKill) : start;
    if (job instanceof ChildProcess || job instanceof Worker) {
      this.#add(describeChild(job), followTree(job));
      return job;
    }

    if (typeof job?.then !== "function") {
      throw new TypeError("track needs a promise, a child process or a worker thread, or a function that returns one");
    }

    // The promises of `exec` and `execFile` reject at a timeout or an abort, while their process still works.
    const child = "child" in job && job.child instanceof ChildProcess ? { child: this.track(job.child) } : {};
    return Object.assign(this.#trackPromise(job), child);
  }

  /** Aborts the lock's signal. `execFile` and its kin reject as soon as they have sent SIGTERM. */
  signal(abort: () => void): void {
    // A listener can begin the release, which must already find these jobs.
    expectKills().forEach(({ name, ended }) => this.#add(name, ended));
    abort();
  }

  /** Waits without a time limit, and warns after the stop timeout. */
  async untilEnded(): Promise<void> {
    const warn = () => this.context.warn(`the release of ${this.key} waits for ${this.#listNames()}`);
    const stopTimer = after(this.isEmpty ? Infinity : this.context.stopTimeoutMs, () => this.isEmpty || warn());
    while (!this.isEmpty) {
      await this.#changed.until(() => this.isEmpty);

      // The code that awaits a job can track the next one.
      await setImmediate();
    }

    stopTimer();
  }

  /** Waits for the jobs, and accepts no further ones. */
  async close(): Promise<void> {
    while (!this.isEmpty) {
      await this.untilEnded();
    }

    this.#isClosed = true;
  }

  /** A failure that nothing reads is a warning. An unhandled rejection would end the process in the middle of the other jobs. */
  #trackPromise(job: PromiseLike<unknown>): Promise<unknown> {
    const outcome = new Outcome((resolve) => resolve(job));
    this.#add("a tracked promise", outcome.catch(async (error: unknown) => {
      await setImmediate();
      void (outcome.isRead || this.isStop(error) || this.context.warn(`a job of ${this.key} has failed`, error));
    }));
    outcome.isRead = false;
    return outcome;
  }

  #add(name: string, ended: Promise<unknown>): void {
    const job = { name };
    this.#running.add(job);
    void ended.finally(() => {
      this.#running.delete(job);
      this.#changed.notify();
    });
  }

  #listNames(): string {
    return [...new Set([...this.#running].map((job) => job.name))].join(", ");
  }
}
