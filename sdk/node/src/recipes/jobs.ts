import { setImmediate } from "node:timers/promises";
import type { Context } from "../context.js";
import { CoordinationError } from "../errors.js";
import { after, now, within } from "../time.js";
import type { Child } from "./child.js";
import { countStarts, findChildren } from "./children.js";
import { Deadline } from "./deadline.js";
import { Environment } from "./environment.js";
import { findWork } from "./flow.js";
import { held } from "./held.js";
import { Pending } from "./pending.js";
import type { Position } from "./position.js";
import { Siblings } from "./siblings.js";

/** Without a function, a release waits only this long for background processes. Programs of release 0.3 start services in this way. */
const PIPELINE_MS = 1000;

/** The work that keeps a lock beyond its holder's function: what the holder tracks, and its children that were cut short. */
export class Jobs {
  readonly context: Context;
  readonly key: string;
  readonly deadline: Deadline;
  readonly pending = new Pending();
  readonly siblings = new Siblings(this);
  /** Whether `withLock` or `runAsLeader` runs the work. Otherwise the client cannot see an exception. */
  hasFunction = false;
  readonly #since = now();
  readonly #firstChild = countStarts();
  readonly #children = new Set<Child>();
  /** The children that are jobs. */
  readonly #kept = new Set<Child>();
  #environment: Environment | undefined;
  #isClosed = false;
  #closedAt = -Infinity;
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

  /** The key of the lock or election, without the holder's id. */
  get name(): string {
    return this.key.slice(0, this.key.lastIndexOf("/"));
  }

  get isLeadership(): boolean {
    return !this.key.startsWith("locks/");
  }

  get ageMs(): number {
    return now() - this.#since;
  }

  get isEmpty(): boolean {
    return this.pending.isEmpty;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Whether a new command in its flow is work. After the signal for a loss, one that starts outside its function is a cleanup. */
  get acceptsWork(): boolean {
    return !this.#isClosed && (!this.#isLosing || (this.hasFunction && findWork().some((lock) => lock.jobs === this)));
  }

  /** It reads the clock. It is false again after the release. */
  get isLost(): boolean {
    return !this.#isClosed && this.deadline.hasPassed;
  }

  /** Whether its function has failed, or was signalled. Work that returns after the signal is unfinished too. */
  get isUnfinished(): boolean {
    return this.hasFunction && (this.#hasFailed || this.#isCancelled);
  }

  /** Other branches of an unfinished function can still run. Timers and pools keep its context for ever, so this has a time limit. */
  get hasStragglers(): boolean {
    return this.isUnfinished && now() < this.#closedAt + this.context.stopTimeoutMs;
  }

  get hasEnvironment(): boolean {
    return this.#environment !== undefined;
  }

  /** Whether a process or worker thread runs that is no job, but has started while the lock was held. */
  get hasUntrackedChildren(): boolean {
    return findChildren(this.#firstChild).some((child) => !this.#kept.has(child));
  }

  get runningCommands(): Child[] {
    return [...this.#children].filter((child) => child.isRunningCommand && child.isWorkOf(this));
  }

  createVariables(): Record<string, string | undefined> {
    if (this.#isClosed) {
      throw new CoordinationError(`${this.key} is already released; read env before your function ends`);
    }

    this.#environment ??= new Environment(this.deadline);
    this.stopCommands();
    return this.#environment.variables;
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
      this.pending.changed.notify();
    }
  }

  notify(): void {
    this.pending.changed.notify();
  }

  isKept(child: Child): boolean {
    return this.#kept.has(child);
  }

  /** Makes a child a job. */
  keep(child: Child): void {
    if (!this.#kept.has(child)) {
      this.#kept.add(child);
      this.own(child);
      const ended = child.untilEnded().finally(() => this.#kept.delete(child));
      this.pending.add(`${child.name} or its descendants`, ended, child);
    }

    this.pending.changed.notify();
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

  /** Called when the holder's function has failed. Its commands keep the lock. */
  abandon(): void {
    this.#hasFailed = true;
    this.siblings.keep();
  }

  /** Waits without a time limit, and warns after the stop timeout. */
  async untilEnded(): Promise<void> {
    this.deadline.beginWait();
    const warn = () => this.context.warn(`the release of ${this.key} waits for ${this.pending.names}`);
    const stopTimer = after(this.isEmpty ? Infinity : this.context.stopTimeoutMs, () => this.isEmpty || warn());
    const isWorkOver = () => this.pending.hasOnlyTerminatedThreads;
    while (!this.isEmpty) {
      await this.pending.changed.until(isWorkOver);

      // The code that awaits a job can start the next one.
      await setImmediate();
      this.siblings.keep();
      if (!this.isEmpty && isWorkOver()) {
        // A terminated thread cannot exit until the command of its `execSync` has ended.
        const resume = this.#environment?.interrupt();
        await this.pending.changed.until(() => this.isEmpty);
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
    void (this.hasFunction || this.siblings.inferFailure());
    this.siblings.keep();
    while (!this.isEmpty) {
      await this.untilEnded();
    }

    [this.#isClosed, this.#closedAt] = [true, now()];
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

  /** Called at an exit. Without a function, that can be the normal end of a script that has started a service. */
  spareServices(): void {
    if (!this.hasFunction && !this.isLost) {
      this.deadline.watches.forEach((watch) => watch.isBackground && watch.removeLock(this.deadline));
      this.#children.forEach((child) => child.start.isDetached && child.isInferredIn(this) && this.disown(child));
    }
  }

  /** Keeps the lock, and this process, until some processes have ended. */
  addProcesses(name: string, ended: Promise<unknown>): void {
    this.pending.add(name, this.context.retaining(ended));
  }

  /** Only work that succeeds can leave a process running. It can also be the end of a pipeline, so the release waits for a while. */
  async #settleProcesses(): Promise<void> {
    const left = this.deadline.watches.filter((one) => one.isAwaited);
    const environment = this.#environment?.untilEnded();
    if (this.isUnfinished) {
      left.forEach((one) => this.addProcesses("what its commands have left", one.stop()));
    } else if (left.length > 0) {
      const warning = `a process that a command has left in the background continues without ${this.key}`;
      const limitMs = Math.min(this.context.stopTimeoutMs, this.hasFunction ? Infinity : PIPELINE_MS);
      const wait = within(limitMs, Promise.all(left.map((one) => one.untilEnded())));
      this.addProcesses("what its commands have left", wait.then((hasEnded) => hasEnded || this.#warn(warning)));
    }

    void (environment && this.addProcesses("the processes with its env", environment));
    await this.untilEnded();
    this.#environment = undefined;
    const names = (await environment)?.join(", ");
    void (names && this.#isLosing && this.#warn(`the loss of ${this.key} has ended ${names}, which had its env, or hid their own`));
  }

  /** A callback that throws must not interrupt a loss or a release. */
  #warn(message: string): void {
    queueMicrotask(() => this.context.warn(message));
  }
}
