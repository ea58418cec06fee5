import type { Session } from "./session.js";
import { duration } from "./time.js";
import { type Request, type Transport, WATCH_MS } from "./transport.js";

export interface HolderResponse {
  holder?: { lease_id: string; fencing_token: string; key: string; value: string };
}

/** Returns the request that waits until a lock or election has another holder. */
export function nextHolder(path: string, fencingToken: bigint): Request {
  return { method: "GET", path: `${path}?fencing_token=${fencingToken}&wait=${duration(WATCH_MS)}`, waitMs: WATCH_MS, probe: path };
}

/** A held lock, or a leadership. While `isLost` is false, no other process holds it, unless an operator has just removed it. */
export class Lock implements AsyncDisposable {
  /** Greater than the tokens of all earlier holders. Send it to the protected resource, which rejects smaller ones. */
  readonly fencingToken: bigint;

  /** The holder's key in the store. */
  readonly key: string;

  readonly #session: Session;
  readonly #release: () => Promise<void>;

  constructor(transport: Transport, session: Session, path: string, response: HolderResponse, release: () => Promise<void>) {
    this.fencingToken = BigInt(response.holder!.fencing_token);
    this.key = response.holder!.key;
    this.#session = session;
    this.#release = release;
    void session.repeat(async () => {
      const { holder } = await transport.send<HolderResponse>(nextHolder(path, this.fencingToken), session.signal);
      if (holder?.key !== this.key || BigInt(holder.fencing_token) !== this.fencingToken) {
        session.lose(`the key ${this.key} was removed`);
      }
    });
  }

  /** Aborts when the lock may be lost, or is released. Its reason says why. */
  get signal(): AbortSignal {
    return this.#session.signal;
  }

  /** Whether the lock may be lost, or is released. Unlike the signal, it is also right while the event loop is blocked. */
  get isLost(): boolean {
    return this.remainingMs === 0;
  }

  /** The time for which the lock lasts without another renewal. */
  get remainingMs(): number {
    return this.#session.remainingMs;
  }

  /** Calls back once when the lock may be lost. Unlike the signal, it does not report a release. */
  onLost(callback: (reason: Error) => void): void {
    this.#session.onLost(callback);
  }

  /** Releases the lock, or resigns. Call it also after a loss. It never rejects: without a response, the lock expires. */
  release(): Promise<void> {
    return this.#release();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }
}
