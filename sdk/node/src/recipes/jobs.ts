import { ChildProcess } from "node:child_process";
import { setImmediate } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import type { Context } from "../context.js";
import { CoordinationError, ignore, LockLostError } from "../errors.js";
import { Condition } from "../signals.js";
import { after, now, within } from "../time.js";
import type { Child } from "./child.js";
import { countStarts, findChildren, observe } from "./children.js";
import { Deadline } from "./deadline.js";
import { Environment } from "./environment.js";
import { held } from "./held.js";
import { Outcome } from "./outcome.js";
import type { Position } from "./position.js";

export type Job = PromiseLike<unknown> | ChildProcess | Worker;

/** The work that keeps a lock beyond its holder's function: what the holder tracks, and its children that were cut short. */
export class Jobs {
  readonly context: Context;
  readonly key: string;
  readonly deadline: Deadline;
  readonly #since = now();
  readonly #running = new Set<{ name: string; child: Child | undefined }>();
  readonly #changed = new Condition();
  readonly #firstChild = countStarts();
  readonly #children = new Set<Child>();
  /** The children that are jobs. */
  readonly #kept = new Set<Child>();
  #environment: Environment | undefined;
  #isClosed = false;
  /** Set at the lock's signal. */
  #isCutShort: boolean | undefined;
  #isCancelled = false;
  #isLosing = false;
  #hasFailed = false;

  /** @param isStop Returns whether the lock's signal has caused an error. */
  constructor(position: Position, readonly isStop: (error: unknown) => boolean) {
    this.context = position.context;
    this.key = position.ticket.key;
    this.deadline = new Deadline(position);
    held.add(this);
  }

  get ageMs(): number {
    return now() - this.#since;
  }

  get isEmpty(): boolean {
    return this.#running.size === 0;
  }

  /** Whether a new command in its flow is work. After the signal for a loss, it can be a cleanup, such as that of an address. */
  get acceptsWork(): boolean {
    return !this.#isClosed && !this.#isLosing;
  }

  /** It reads the clock. It is false again after the release. */
  get isLost(): boolean {
    return !this.#isClosed && this.deadline.hasPassed;
  }

  get hasEnvironment(): boolean {
    return this.#environment !== undefined;
  }

  /** Whether a process or worker thread runs that is no job, but has started while the lock was held. */
  get hasUntrackedChildren(): boolean {
    return findChildren(this.#firstChild).some((child) => !this.#kept.has(child));
  }

  createVariables(): Record<string, string | undefined> {
    if (this.#isClosed) {
      throw new CoordinationError(`${this.key} is already released; read env before your function ends`);
    }

    this.#environment ??= new Environment(this.deadline);
    this.stopCommands();
    return this.#environment.variables;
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

    if (typeof start === "function" && this.isLost) {
      throw new LockLostError(`the job has not started, because ${this.key} is lost`);
    }

    const job = typeof start === "function" ? start() : start;
    if (job instanceof ChildProcess || job instanceof Worker) {
      this.keep(observe(job));

      // The processes of older releases of execa are also promises.
      const outcome = "then" in job ? this.#trackPromise(job as PromiseLike<unknown>) : undefined;
      for (const name of outcome ? (["then", "catch", "finally"] as const) : []) {
        Reflect.defineProperty(job, name, { value: outcome![name].bind(outcome), configurable: true, writable: true });
      }

      return job;
    }

    if (typeof job?.then !== "function") {
      throw new TypeError("track needs a promise, a child process or a worker thread, or a function that returns one");
    }

    // The promises of `exec`, `execFile` and execa reject at a timeout or an abort, while their process still works.
    void ("nodeChildProcess" in job && job.nodeChildProcess instanceof ChildProcess && this.track(job.nodeChildProcess));
    const child = "child" in job && job.child instanceof ChildProcess ? { child: this.track(job.child) } : {};
    return Object.assign(this.#trackPromise(job), child);
  }

  /**
   * Records that a child belongs to the lock.
   * @param isDeclared Whether the program has said so. Otherwise it has only started in the lock's flow.
   */
  own(child: Child, isDeclared = true): void {
    if (!this.#isClosed && !child.isGone) {
      this.#children.add(child);
      child.addOwner(this, isDeclared);
    }
  }

  /** Called when a child and its descendants have ended. */
  disown(child: Child): void {
    if (this.#children.delete(child)) {
      child.removeOwner(this);
      this.#changed.notify();
    }
  }

  notify(): void {
    this.#changed.notify();
  }

  /** Makes a child a job. */
  keep(child: Child): void {
    if (!this.#kept.has(child)) {
      this.#kept.add(child);
      this.own(child);
      const ended = child.untilEnded().finally(() => this.#kept.delete(child));
      this.#add(`${child.name} or its descendants`, ended, child);
    }

    this.#changed.notify();
  }

  /** Called before the lock's signal. If that cancels the work, a listener can stop a tracked child in any way, such as a message. */
  stop(isCancelled: boolean): void {
    this.#isCancelled = isCancelled;
    this.#isCutShort = isCancelled || this.#hasFailed || !this.isEmpty;
    this.deadline.beginWait();
    void (isCancelled && this.#kept.forEach((child) => child.cutShort()));
  }

  /** Called before the signal that a leader gets ahead of its loss. */
  expectLoss(): void {
    this.#isLosing = true;
  }

  /** Called at a loss, before the lock's signal. */
  lose(): void {
    this.#isLosing = true;
    held.delete(this);
    [...this.#children].flatMap((child) => child.lose(this) ?? []).forEach((warning) => this.#warn(warning));
    for (const watch of this.deadline.watches.filter((one) => one.isAwaited)) {
      this.addProcesses("the descendants of its commands", watch.untilEnded());
    }

    this.deadline.report();
  }

  /** Ends the processes with the lock's `env` if the work must stop, also those that start later. */
  stopCommands(): void {
    void (this.#isCutShort !== undefined && this.#environment?.stop(this.#isCutShort));
  }

  /** Called when the holder's function has failed. Its commands keep the lock. A possible service does that only for a while. */
  abandon(): void {
    this.#hasFailed = true;
    for (const child of [...this.#children].filter((one) => one.isRunningCommand && one.isWorkOf(this))) {
      const limitMs = child.mayBeService ? this.context.stopTimeoutMs : undefined;
      const isOver = () => !this.#children.has(child) || !child.isRunningCommand;
      this.addProcesses(child.name, this.#changed.until(isOver, undefined, limitMs));
    }
  }

  /** Waits without a time limit, and warns after the stop timeout. */
  async untilEnded(): Promise<void> {
    this.deadline.beginWait();
    const warn = () => this.context.warn(`the release of ${this.key} waits for ${this.#listNames()}`);
    const stopTimer = after(this.isEmpty ? Infinity : this.context.stopTimeoutMs, () => this.isEmpty || warn());
    const isWorkOver = () => [...this.#running].every(({ child }) => child?.isTerminatedThread);
    while (!this.isEmpty) {
      await this.#changed.until(isWorkOver);

      // The code that awaits a job can track the next one.
      await setImmediate();
      if (!this.isEmpty && isWorkOver()) {
        // A terminated thread cannot exit until the command of its `execSync` has ended.
        const resume = this.#environment?.interrupt();
        await this.#changed.until(() => this.isEmpty);
        resume?.();
        await setImmediate();
      }
    }

    stopTimer();
  }

  /** Waits for the jobs, and accepts no further ones. */
  async close(): Promise<void> {
    // A listener of the signal can begin the release before the others have run. Libraries such as execa kill a few microtasks later.
    await (this.#children.size > 0 ? setImmediate() : undefined);
    while (!this.isEmpty) {
      await this.untilEnded();
    }

    this.#isClosed = true;
    await (this.deadline.watches.length > 0 ? this.#settleProcesses() : undefined);
    held.delete(this);
    for (const child of this.#children) {
      if (child.isRunningCommand && !child.hasExited && child.isWorkOf(this) && (this.#hasFailed || !child.isWorker)) {
        this.#warn(`${child.name} continues without ${this.key}; pass it to track, or call its unref`);
      }

      this.disown(child);
    }

    this.deadline.watches.forEach((watch) => watch.removeLock(this.deadline));
  }

  /** Keeps the lock, and this process, until some processes have ended. */
  addProcesses(name: string, ended: Promise<unknown>): void {
    this.#add(name, this.context.retaining(ended));
  }

  /** Only work that succeeds can leave a process running. It can also be the end of a pipeline, so the release waits for a while. */
  async #settleProcesses(): Promise<void> {
    const left = this.deadline.watches.filter((one) => one.isAwaited);
    const environment = this.#environment?.untilEnded();
    if (this.#hasFailed || this.#isCancelled) {
      left.forEach((one) => this.addProcesses("what its commands have left", one.stop()));
    } else if (left.length > 0) {
      const warning = `a process that a command has left in the background continues without ${this.key}`;
      const wait = within(this.context.stopTimeoutMs, Promise.all(left.map((one) => one.untilEnded())));
      this.addProcesses("what its commands have left", wait.then((hasEnded) => hasEnded || this.#warn(warning)));
    }

    void (environment && this.addProcesses("the processes with its env", environment));
    await this.untilEnded();
    this.#environment = undefined;
    const names = (await environment)?.join(", ");
    void (names && this.#isLosing && this.#warn(`the loss of ${this.key} has ended ${names}, which had its env, or hid their own`));
  }

  #add(name: string, ended: Promise<unknown>, child?: Child): void {
    const job = { name, child };
    this.#running.add(job);
    void ended.finally(() => {
      this.#running.delete(job);
      this.#changed.notify();
    });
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

  /** A callback that throws must not interrupt a loss or a release. */
  #warn(message: string): void {
    queueMicrotask(() => this.context.warn(message));
  }

  #listNames(): string {
    return [...new Set([...this.#running].map((job) => job.name))].join(", ");
  }
}
