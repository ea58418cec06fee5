import { CoordinationError, LockLostError } from "../errors.js";
import { createController } from "../signals.js";
import type { Caller } from "./caller.js";
import type { Position } from "./position.js";
import { Scope } from "./scope.js";

const RELEASED = new CoordinationError("the lock was released");

/** A held lock, or a leadership. While `isLost` is false, no other process holds it, unless an operator has just removed it. */
export class Lock implements AsyncDisposable {
  /** Greater than the tokens of all earlier holders. Send it to the protected resource, which rejects smaller ones. */
  readonly fencingToken: bigint;

  /** The holder's key in the store. */
  readonly key: string;

  /** @internal Whether a scope will release it when its work has ended. */
  isScoped = false;

  /** @internal The code that has campaigned for this leadership. */
  caller: Caller | undefined;

  /** @internal */
  loss: LockLostError | undefined;

  /** @internal Steps that precede the release. They never reject. */
  readonly beforeRelease: (() => Promise<unknown>)[] = [];

  /** @internal */
  readonly position: Position;

  /** @internal */
  readonly scope = new Scope();

  readonly #onEnd: () => void;
  readonly #letExit: () => void;
  readonly #callbacks: ((reason: Error) => void)[] = [];
  #stop: AbortController | undefined;
  #stopped: { reason: unknown } | undefined;
  #releasing: Promise<void> | undefined;

  /** @internal */
  constructor(position: Position, onEnd: () => void) {
    this.fencingToken = position.ticket.token;
    this.key = position.ticket.key;
    this.position = position;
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
    if (this.isLost) {
      this.#abort();
    }

    return this.#stop.signal;
  }

  /** Aborts when an operator hands this leadership over. Stop the work, and release it. `runAsLeader` does that itself. */
  get handover(): AbortSignal {
    return this.position.handover.signal;
  }

  /** Whether the work must stop. Unlike the signal's event, it is also right while the event loop is blocked. */
  get isLost(): boolean {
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

  /**
   * Releases the lock, or resigns. Call it also after a loss. It never rejects: without a response, the lock expires.
   * It first waits for the child processes that were killed while it was held, and for their descendants.
   */
  release(): Promise<void> {
    return this.releaseAfterJobs(!this.isLost);
  }

  /** `await using` reads this when its scope begins. */
  get [Symbol.asyncDispose](): () => Promise<void> {
    this.isScoped = true;
    this.scope.enter();
    return () => this.release();
  }

  /** @internal See `Scope.close`. */
  releaseAfterJobs(isDone: boolean): Promise<void> {
    this.position.check();
    this.stop(RELEASED);
    return (this.#releasing ??= this.position.context.retaining(this.#release(isDone)));
  }

  /** @internal Signals the work. The lock stays held. */
  stop(reason: unknown): void {
    this.#stopped ??= { reason };
    this.#abort();
    this.#letExit();
    if (reason !== RELEASED) {
      this.scope.end(this.loss ? "lost" : "stopped");
    }
  }

  #abort(): void {
    if (this.#stop?.signal.aborted === false) {
      this.scope.signal(() => this.#stop!.abort(this.#stopped!.reason));
    }
  }

  async #release(isDone: boolean): Promise<void> {
    await this.scope.close(this.position, isDone);
    this.position.check();
    this.position.onLoss = undefined;
    for (const step of this.beforeRelease) {
      await step();
    }

    await this.position.leave();
    this.#onEnd();
  }

  #lose(): void {
    const loss = (this.loss = new LockLostError(this.position.loss));
    this.stop(loss);

    // A callback that throws must not interrupt the session, or the other callbacks.
    this.#callbacks.splice(0).forEach((callback) => queueMicrotask(() => callback(loss)));
    if (!this.isScoped && !this.#releasing) {
      queueMicrotask(this.#onEnd);
    }
  }
}
