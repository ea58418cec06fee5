import { ChildProcess } from "node:child_process";
import { setImmediate } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import type { Context } from "../context.js";
import { CoordinationError, ignore } from "../errors.js";
import { Condition } from "../signals.js";
import { after } from "../time.js";
import { type Child, countStarts, findChildren, killListeners, observe, reportKills } from "./children.js";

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
  readonly #running = new Set<{ name: string; child?: Child }>();
  readonly #changed = new Condition();
  readonly #firstChild = countStarts();
  #onKill: ((child: Child, isEndSignal: boolean) => void) | undefined;
  #isClosed = false;

  /** @param isStop Returns whether the lock's signal has caused an error. */
  constructor(readonly context: Context, readonly key: string, readonly isStop: (error: unknown) => boolean) {}

  get isEmpty(): boolean {
    return this.#running.size === 0;
  }

  /** Whether a process or worker thread runs that has started while the lock was held, and is no job. */
  get hasUntrackedChildren(): boolean {
    return findChildren(this.#firstChild).some((child) => ![...this.#running].some((job) => job.child === child));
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

    const job = typeof start === "function" ? reportKills(start, (child) => this.#addChild(child)) : start;
    if (job instanceof ChildProcess || job instanceof Worker) {
      this.#addChild(observe(job));
      return job;
    }

    if (typeof job?.then !== "function") {
      throw new TypeError("track needs a promise, a child process or a worker thread, or a function that returns one");
    }

    // The promises of `exec` and `execFile` reject at a timeout or an abort, while their process still works.
    const child = "child" in job && job.child instanceof ChildProcess ? { child: this.track(job.child) } : {};
    return Object.assign(this.#trackPromise(job), child);
  }

  /**
   * Called once, before the lock's signal aborts. The processes that it kills become jobs, because `execFile` and its kin reject as soon
   * as they have sent SIGTERM.
   * @param isCancelled Whether the work is cut short. Another signal with the same cause can then have killed them already.
   */
  expectKills(isCancelled: boolean): void {
    // A listener can begin the release. Libraries such as execa kill a few microtasks later.
    const earlier = new Set(findChildren().filter(({ handle }) => handle instanceof ChildProcess));
    if (earlier.size > 0) {
      this.#add("the listeners of its signal", setImmediate().then(() => earlier.clear()));
    }

    // Node kills a command at its start if its signal has aborted. Other processes of the program must stay untouched.
    const isOwn = (child: Child) => child.locks.some((lock) => lock.jobs === this);
    const adopt = (child: Child) => [this, ...child.locks.map((lock) => lock.jobs)].forEach((jobs) => jobs.#addChild(child));
    this.#onKill = (child, isEndSignal) => {
      // A command of the work can have any `killSignal`.
      const isCommand = child.isNew || (earlier.has(child) && child.number >= this.#firstChild);
      if (isCommand || (isEndSignal && (earlier.has(child) || isOwn(child)))) {
        child.recordDescendants();
        adopt(child);
      }
    };
    killListeners.add(this.#onKill);
    if (isCancelled) {
      // A listener can kill a tracked process by its id or group.
      this.#running.forEach(({ child }) => child?.recordDescendants());
      findChildren(this.#firstChild).filter((child) => child.isKilled && (child.isTracked || isOwn(child))).forEach(adopt);
    }
  }

  ignoreKills(): void {
    if (this.#onKill) {
      killListeners.delete(this.#onKill);
    }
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
    this.ignoreKills();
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

  #addChild(child: Child): void {
    if (!this.#isClosed) {
      child.isTracked = true;
      this.#add(child.name, child.untilEnded(), child);
    }
  }

  #add(name: string, ended: Promise<unknown>, child?: Child): void {
    const job = { name, child };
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
