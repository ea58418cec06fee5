import { hasStatus, RefusedError } from "./errors.js";
import { Session } from "./session.js";
import { withAny } from "./signals.js";
import { backoffMs, pause } from "./time.js";
import type { Transport } from "./transport.js";

/** An instance of a service in the registry. */
export interface Instance {
  /** Unique within the service. */
  id: string;
  /** The host name or IP address. */
  address: string;
  port: number;
  /** Further ports by name. */
  ports: Record<string, number>;
  tags: string[];
  metadata: Record<string, string>;
  zone: string;
  version: string;
  /** The share of the traffic in relation to other instances. The default is 100. */
  weight: number;
}

/** An instance to register. The default id is the host name with a random suffix. */
export type InstanceOptions = Pick<Instance, "address"> & Partial<Instance>;

interface StoredInstance {
  lease_id?: string;
  draining?: boolean;
}

/** Keeps an instance in the registry. It registers the instance again when its session was lost or its key was deleted. */
export class Registration implements AsyncDisposable {
  readonly id: string;
  readonly #stop = new AbortController();
  readonly #transport: Transport;
  readonly #path: string;
  readonly #fields: object;
  readonly #ttlMs: number;

  /** Settles when the instance is removed. It never rejects. */
  #kept: Promise<void> = Promise.resolve();

  constructor(transport: Transport, path: string, id: string, fields: object, ttlMs: number) {
    this.id = id;
    this.#transport = transport;
    this.#path = path;
    this.#fields = fields;
    this.#ttlMs = ttlMs;
  }

  /** @internal Aborts when the registration is closed. */
  get closed(): AbortSignal {
    return this.#stop.signal;
  }

  /** @internal Registers the instance, and keeps it in the background. */
  async start(): Promise<void> {
    const registered = this.#register();
    this.#kept = registered.then((session) => this.#keep(session), () => undefined);
    await registered;
  }

  /** Removes the instance. It never rejects: without a response, the instance expires. */
  close(): Promise<void> {
    this.#stop.abort();
    return this.#kept;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #register(draining = false): Promise<Session> {
    const session = await Session.open(this.#transport, this.#ttlMs, this.closed);
    try {
      await this.#transport.call({ method: "PUT", path: this.#path, body: { ...this.#fields, lease_id: session.id } }, this.closed);
      if (draining) {
        await this.#transport.call({ method: "POST", path: `${this.#path}/drain`, body: {} }, this.closed);
      }

      return session;
    } catch (error) {
      await session.end();
      throw error;
    }
  }

  async #keep(first: Session): Promise<void> {
    let session = first;
    let failures = 0;
    while (!this.closed.aborted) {
      try {
        if (session.signal.aborted) {
          const present = await this.#find(this.closed);
          if (!["0", session.id].includes(present?.lease_id ?? "0")) {
            // A successor has the id.
            await pause(session.ttlMs / 3, this.closed);
            continue;
          }

          // The old lease may still have the instance. Replacing it first leaves no gap; the lease then expires.
          session = await this.#register(present?.draining);
        }

        const current = session;
        await withAny([this.closed, current.signal], (signal) => this.#check(current, signal));
        failures = 0;
      } catch {
        // The instance returns when a member accepts it again.
        await pause(backoffMs(failures++), this.closed).catch(() => undefined);
      }
    }

    await session.end();
  }

  async #check(session: Session, signal: AbortSignal): Promise<void> {
    await pause(session.ttlMs / 3, signal);
    if (!(await this.#find(signal))) {
      session.lose("the instance was removed");
    }
  }

  async #find(signal: AbortSignal): Promise<StoredInstance | undefined> {
    try {
      return (await this.#transport.send<{ instance: StoredInstance }>({ method: "GET", path: this.#path }, signal)).instance;
    } catch (error) {
      if (!(error instanceof RefusedError)) {
        throw error;
      }

      // An instance that cannot be read exists, and has no known owner.
      return hasStatus(error, 404) ? undefined : {};
    }
  }
}
