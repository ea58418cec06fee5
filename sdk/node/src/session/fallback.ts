import { CALLS_MAX, describe, type Http, IDENTIFY, type Request } from "../connection/http.js";
import { rangeRequest, toEntries } from "../connection/store.js";
import { hasStatus, RefusedError, UnavailableError } from "../errors.js";
import { createController, Semaphore, withAny } from "../signals.js";
import { duration, pause } from "../time.js";
import { type Acquire, type Carrier, type Event, Kind, type Operation, type Response, toStatus, UNAVAILABLE } from "./messages.js";

/** The wait of a long poll. It bounds the cost of a dead connection. */
const POLL_MS = 5000;

/** Each long poll needs a connection. Further holders learn of a removal from their heartbeats. */
const WATCHED_MAX = 32;

/** Most holds end within this time, and so need no long poll. */
const WATCH_DELAY_MS = 100;

/** A balancer can send each request to another member, so a slow one is repeated this often within the attempt timeout. */
const ATTEMPTS = 4;

export interface HolderResponse {
  holder?: { fencing_token: string; key: string; value: string };
}

/** An acquisition or observation. */
interface Open {
  stop: AbortController;
  /** Reads its state, and reports a change. */
  check: () => Promise<void>;
}

/** Carries the operations of a session as HTTP calls, for members of release 0.3 and for balancers without WebSockets. */
export class Fallback implements Carrier {
  readonly #open = new Map<number, Open>();
  readonly #closed = createController();
  readonly #calls = new Semaphore(CALLS_MAX);
  readonly #renewals = new Semaphore(4 * CALLS_MAX);
  readonly #watches = new Semaphore(WATCHED_MAX);

  constructor(readonly http: Http, readonly address: string, readonly receive: (response: Response) => void) {
    // The member has just responded to the WebSocket.
    void Promise.resolve().then(() => receive({ events: [] }));
  }

  send(operations: Operation[]): void {
    for (const operation of operations) {
      this.#run(operation).catch((error: unknown) => this.#fail(operation.confirm?.operation ?? operation.number, error));
    }

    if (operations.length === 0) {
      const [first] = this.#open.values();
      const respond = () => this.receive({ events: [] });
      (first?.check() ?? this.#call(IDENTIFY)).then(respond, (error) => (error instanceof RefusedError ? respond() : this.#fail(0, error)));
    }
  }

  close(): void {
    this.#closed.abort();
    this.#open.forEach(({ stop }) => stop.abort());
  }

  async #run({ number, acquire, release, renew, observe, confirm }: Operation): Promise<void> {
    if (acquire) {
      await this.#acquire(number, acquire);
    } else if (observe) {
      const check = async () => {
        const [entry] = toEntries(await this.#call(rangeRequest(observe.key)));
        this.#report({ number, kind: Kind.Changed, revision: Number(entry?.modified ?? 0) });
      };
      this.#open.set(number, { stop: new AbortController(), check });
      await check();
    } else if (confirm) {
      await this.#open.get(confirm.operation)?.check();
      this.#report({ number: confirm.operation, kind: Kind.Confirmed });
    } else if (renew) {
      const renewal = this.#call<{ ttl: string }>({ method: "POST", path: `/v1/sessions/${renew.leaseId}/renew` }, this.#renewals);
      this.#report({ number, kind: Kind.Renewed, ttl: parseFloat((await unless(renewal, 404))?.ttl ?? "0") });
    } else if (release) {
      this.#end(release.acquisition);
      if (release.fencingToken) {
        throw new RefusedError(405, "the fallback releases a lock by revoking its lease");
      }
    }
  }

  async #acquire(number: number, acquire: Acquire): Promise<void> {
    const path = findRoute(acquire.queue);
    const stop = new AbortController();
    let token = acquire.isGranted ? acquire.fencingToken : undefined;
    const check = async (read = () => this.#call<HolderResponse>({ method: "GET", path })) => {
      const expected = token;
      const { holder } = await read();
      if (expected && (holder?.key !== acquire.key || BigInt(holder.fencing_token) !== expected)) {
        this.#end(number, Kind.Lost);
      }
    };
    this.#open.set(number, { stop, check });
    if (token) {
      await check();
    } else {
      token = await this.#wait(number, `${path}/${acquire.queue.startsWith("locks/") ? "acquire" : "campaign"}`, acquire, stop.signal);
    }

    if (!token) {
      this.#end(number, Kind.Busy);
      return;
    }

    // These routes ignore the delay marker, so the owner must read it.
    this.#report({ number, kind: Kind.Granted, fencingToken: token, isDelayed: Boolean(acquire.delayMarker) });
    const request: Request = { method: "GET", path: `${path}?fencing_token=${token}&wait=${duration(POLL_MS)}`, waitMs: POLL_MS };
    await pause(WATCH_DELAY_MS, stop.signal);
    for (;;) {
      if (!(await poll(check(() => this.#call(request, this.#watches, stop.signal)).then(() => true)))) {
        await pause(1000, stop.signal);
        await check();
      }
    }
  }

  /** Returns the fencing token, or nothing if a try has failed. */
  async #wait(number: number, path: string, { leaseId, value, isTry }: Acquire, signal: AbortSignal): Promise<bigint | undefined> {
    for (let waitMs = 0; ; ) {
      const body = { lease_id: `${leaseId}`, value, wait: duration(waitMs), keep_position: !isTry };
      const request: Request = { method: "POST", path, body, waitMs };
      const call = unless(this.#call<HolderResponse>(request, waitMs ? null : this.#calls, signal), 409).then((response) => ({ response }));
      const result: { response: HolderResponse | undefined } | undefined = await (waitMs ? poll(call) : call);
      if (result?.response || isTry) {
        return result?.response && BigInt(result.response.holder!.fencing_token);
      }

      await (result ? this.#report({ number, kind: Kind.Queued }) : pause(1000, signal));
      waitMs = result ? POLL_MS : 0;
    }
  }

  /** A change of the users can outdate one sign-in, so only a second 401 is definite. */
  #call<T>(request: Request, limit: Semaphore | null = this.#calls, signal = this.#closed.signal): Promise<T> {
    const send = () => this.#send<T>(request, signal);
    const run = async () => (await unless(send(), 401)) ?? send();
    return limit ? limit.run(run, signal) : run();
  }

  /** Acquisitions and long polls have a wait, and never overlap. */
  #send<T>(request: Request, signal: AbortSignal): Promise<T> {
    const [ended, { http, address }] = [new AbortController(), this];
    const attempts = (any: AbortSignal) => Array.from({ length: request.waitMs === undefined ? ATTEMPTS : 1 }, async (_, index) => {
      await (index ? pause((index * http.attemptTimeoutMs) / ATTEMPTS, any) : undefined);
      return http.send<T>(address, request, any);
    });
    return withAny([signal, ended.signal], (any) => Promise.race(attempts(any)).finally(() => ended.abort()));
  }

  #report(event: Event): void {
    this.receive({ events: [event] });
  }

  #end(number: number, kind?: Kind): void {
    this.#open.get(number)?.stop.abort();
    this.#open.delete(number);
    if (kind !== undefined) {
      this.#report({ number, kind });
    }
  }

  #fail(number: number, error: unknown): void {
    if (error instanceof RefusedError) {
      this.#end(number);
      this.#report({ number, kind: Kind.Failed, failure: toStatus(error) });
    } else if ((error as Error).name !== "AbortError") {
      this.receive({ events: [], end: { code: UNAVAILABLE, message: describe((error as Error).cause ?? error) } });
    }
  }
}

/** Returns the path of a lock or election in the HTTP API. */
export function findRoute(queue: string): string {
  const [, folder, name] = /^(\w+)\/(.*)\/$/s.exec(queue)!;
  return `/v1/${folder}/${encodeURIComponent(name!)}`;
}

function unless<T>(call: Promise<T>, status: number): Promise<T | undefined> {
  return call.catch((error: unknown) => (hasStatus(error, status) ? undefined : Promise.reject(error)));
}

/** Returns nothing if a long poll has failed, or the application's budget for them is used up. A short call then tests the address. */
function poll<T>(call: Promise<T>): Promise<T | undefined> {
  return unless(call, 429).catch((error: unknown) => (error instanceof UnavailableError ? undefined : Promise.reject(error)));
}
