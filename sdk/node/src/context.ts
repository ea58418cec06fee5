import { clearInterval, setInterval } from "node:timers";
import type { ConnectionOptions } from "./connection/endpoints.js";
import { describe, Http } from "./connection/http.js";
import { Store } from "./connection/store.js";
import { Watcher } from "./connection/watcher.js";
import { CoordinationError, type Warn } from "./errors.js";
import { LeasePool } from "./session/pool.js";
import { Session } from "./session/session.js";
import { createController, Semaphore } from "./signals.js";
import { checkMs } from "./time.js";

export const TTL_MS_MAX = 30 * 24 * 3600 * 1000;

export interface ClientOptions extends ConnectionOptions {
  /** The time after which the locks and instances of a crashed process are removed. The default is 15 seconds. */
  ttlMs?: number;
  /** The time for which `close` waits for the work under locks. The default is 10 seconds. */
  stopTimeoutMs?: number;
  /** A local directory in which the next process can prove a crash of this one. The default is `COORDINATION_SESSION_DIRECTORY`. */
  sessionDirectory?: string;
  /** Receives the problems of background work, which the client retries. The default is `process.emitWarning`. */
  onWarning?: (warning: Error) => void;
}

/** The parts of a client that its recipes share. */
export class Context {
  readonly http: Http;
  readonly store: Store;
  readonly watcher: Watcher;
  readonly session: Session;
  readonly leases: LeasePool;
  readonly ttlMs: number;
  readonly stopTimeoutMs: number;
  readonly warn: Warn;
  /** Warns before the process can end. `process.emitWarning` needs another tick. */
  readonly warnNow: (message: string) => void;
  readonly closing = createController();
  /** Holders describe themselves and ask about losses one at a time, so that a burst of locks delays no other call. */
  readonly descriptions = new Semaphore(1);
  #keepAlive: NodeJS.Timeout | undefined;
  #retained = 0;

  constructor(options: ClientOptions) {
    this.http = new Http(options);
    this.ttlMs = checkMs("ttlMs", options.ttlMs ?? 15_000, 1000, TTL_MS_MAX);
    this.stopTimeoutMs = checkMs("stopTimeoutMs", options.stopTimeoutMs ?? 10_000);
    const { onWarning = ({ message }) => process.emitWarning(message, "CoordinationWarning") } = options;
    this.warn = (message, cause) => onWarning(new CoordinationError(cause ? `${message}: ${describe(cause)}` : message, { cause }));
    this.warnNow = options.onWarning
      ? this.warn
      : (message) => void process.emit("warning", Object.assign(new Error(message), { name: "CoordinationWarning" }));
    this.http.warn = this.warn;
    this.store = new Store(this.http);
    this.watcher = new Watcher(this.http);
    this.session = new Session(this.http);
    this.leases = new LeasePool(this.http, this.session, options.sessionDirectory ?? process.env.COORDINATION_SESSION_DIRECTORY, this.warn);
  }

  /** Keeps the process alive until the result is called. No other timer or socket of the client does that. */
  retain(): () => void {
    let isRetained = true;
    if (this.#retained++ === 0) {
      this.#keepAlive = setInterval(() => undefined, 3_600_000);
    }

    return () => {
      if (isRetained && --this.#retained === 0) {
        clearInterval(this.#keepAlive);
      }

      isRetained = false;
    };
  }

  retaining<T>(work: Promise<T>): Promise<T> {
    return work.finally(this.retain());
  }

  async close(): Promise<void> {
    this.watcher.close();
    await this.retaining(this.leases.close());
    this.session.close();
    this.http.close();
  }
}
