import type { ChildProcess, PromiseWithChild } from "node:child_process";
import type { Worker } from "node:worker_threads";
import { CoordinationError, LockLostError } from "../errors.js";
import { createController, isCausedBy } from "../signals.js";
import type { Caller } from "./caller.js";
import { enterFlow, runInFlow, runListeners } from "./flow.js";
import { Jobs } from "./jobs.js";
import { explainLoss } from "./loss.js";
import type { Position } from "./position.js";
import { signalOwners } from "./signal-owners.js";
import { Supervisor } from "./supervisor.js";
import { type Job, track } from "./tracking.js";

const RELEASED = new CoordinationError("the lock was released");

/** A held lock, or a leadership. While `isLost` is false, no other process holds it, unless an operator has just removed it. */
export class Lock implements AsyncDisposable {
  /** Greater than the tokens of all earlier holders. Send it to the protected resource, which rejects smaller ones. */
  readonly fencingToken: bigint;

  /** The holder's key in the store. */
  readonly key: string;

  /** @internal Whether its release is certain: it has a scope, or `release` was called. */
  isScoped = false;

  /** @internal The function that has acquired it. */
  caller: Caller | undefined;

  /** @internal */
  loss: LockLostError | undefined;

  /** @internal Set when it has exceeded its maximum hold time. */
  overdue: LockLostError | undefined;

  /** @internal Steps that precede the release. They never reject. */
  readonly beforeRelease: (() => Promise<unknown>)[] = [];

  /** @internal */
  readonly position: Position;

  /** @internal */
  readonly jobs: Jobs;

  /** @internal */
  readonly supervisor: Supervisor;

  readonly #onEnd: () => void;
  readonly #letExit: () => void;
  readonly #callbacks: ((reason: Error) => void)[] = [];
  #stop: AbortController | undefined;
  #stopped: { reason: unknown } | undefined;
  #releasing: Promise<void> | undefined;
  #explaining: Promise<void> | undefined;

  /** @internal */
  constructor(position: Position, maxHoldMs: number | undefined, onEnd: () => void) {
    this.fencingToken = position.ticket.token;
    this.key = position.ticket.key;
    this.position = position;
    this.jobs = new Jobs(position, (error) => this.isStop(error));
    this.supervisor = new Supervisor(this, maxHoldMs);
    this.#onEnd = onEnd;
    this.#letExit = position.context.retain();
    position.onLoss = () => this.#lose();
    if (position.loss) {
      this.#lose();
    }
  }

  /** Aborts when the work must stop: the lock may be lost, it is released, or the client closes. Its reason says why. */
  get signal(): AbortSignal {
    this.#stop ??= createController();
    signalOwners.set(this.#stop.signal, this.jobs);
    if (this.isLost) {
      this.#abort();
    }

    return this.#stop.signal;
  }

  /** Aborts when an operator hands this leadership over. Stop the work, and release it. `runAsLeader` does that itself. */
  get handover(): AbortSignal {
    signalOwners.set(this.position.handover.signal, this.jobs);
    return this.position.handover.signal;
  }

  /**
   * A copy of `process.env` for the commands that a worker thread or a `fork` starts for this lock. Send it with the task.
   * On Linux, its processes get SIGTERM when the work fails or is cancelled. The release waits for their end. See also `isLockLost`.
   */
  get env(): Record<string, string | undefined> {
    return this.jobs.createVariables();
  }

  /** Whether the work must stop. Unlike the signal's event, it is also right while the event loop is blocked. */
  get isLost(): boolean {
    this.supervisor.checkLimit();
    return this.remainingMs === 0 || this.#stopped !== undefined;
  }

  /** The time for which the lock lasts without another renewal. */
  get remainingMs(): number {
    return this.position.check();
  }

  /** Calls back once when the lock may be lost. Unlike the signal, it does not report a release. */
  onLost(callback: (reason: Error) => void): void {
    if (this.loss) {
      callback(this.loss);
    } else {
      this.#callbacks.push(callback);
    }
  }

  /** @internal Whether its work was signalled. */
  get isStopped(): boolean {
    return this.#stopped !== undefined;
  }

  /** @internal Whether the stop of the work has caused an error. That of a command does not tell who has ended it. */
  isStop(error: unknown): boolean {
    return isCausedBy(this.#stop?.signal, error) || (this.loss !== undefined && this.jobs.deadline.wasWatched)
      || (this.jobs.hasEnvironment && this.isStopped && this.#stopped!.reason !== RELEASED);
  }

  /** @internal Whether the holder has ended its work. */
  get isReleasing(): boolean {
    return this.#releasing !== undefined;
  }

  /**
   * Keeps the lock until a job has ended, even if your function ends earlier. Await the result to get its outcome.
   * Prefer a function that starts the job: after the release, it is not called.
   */
  track<T extends ChildProcess | Worker>(job: T | (() => T)): T;
  track<T>(job: PromiseWithChild<T> | (() => PromiseWithChild<T>)): PromiseWithChild<T>;
  track<T>(job: PromiseLike<T> | (() => PromiseLike<T>)): Promise<T>;
  track(job: Job | (() => Job)): Job {
    return track(this.jobs, typeof job === "function" ? () => runInFlow(this, () => job()) : job);
  }

  /**
   * Releases the lock, or resigns. Call it also after a loss. It never rejects: without a response, the lock expires.
   * It first aborts the signal, and waits for the tracked jobs.
   */
  release(): Promise<void> {
    this.position.check();
    this.supervisor.checkLimit();
    this.isScoped = true;
    this.stop(RELEASED);
    return (this.#releasing ??= this.#release());
  }

  /** `await using` reads this when its scope begins. */
  get [Symbol.asyncDispose](): () => Promise<void> {
    this.isScoped = true;
    enterFlow(this);
    return () => this.release();
  }

  /** @internal Signals the work. The lock stays held. */
  stop(reason: unknown): void {
    if (!this.#stopped) {
      this.#stopped = { reason };
      this.jobs.stop(reason !== RELEASED);
    }

    this.#abort();
    this.jobs.stopCommands();
    this.#letExit();
  }

  #abort(): void {
    if (this.#stop && !this.#stop.signal.aborted) {
      runListeners(this, () => this.#stop!.abort(this.#stopped!.reason));
    }
  }

  async #release(): Promise<void> {
    const letExit = this.position.context.retain();
    try {
      await this.jobs.close();
      this.position.check();
      this.position.onLoss = undefined;
      this.supervisor.stop();
      for (const step of this.beforeRelease) {
        await step();
      }

      await this.position.leave();
      if (this.#explaining) {
        await this.#explaining;
      }

      this.#onEnd();
    } finally {
      letExit();
    }
  }

  #lose(): void {
    const loss = (this.loss = new LockLostError(this.position.loss));
    this.jobs.lose();
    this.stop(loss);
    this.#explaining = explainLoss(this.position, loss);

    // A callback that throws must not interrupt the session, or the other callbacks.
    this.#callbacks.splice(0).forEach((callback) => queueMicrotask(() => runListeners(this, () => callback(loss))));
    if (!this.isScoped) {
      queueMicrotask(this.#onEnd);
    }
  }
}
