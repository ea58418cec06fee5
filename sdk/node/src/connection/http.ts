import * as http from "node:http";
import * as https from "node:https";
import { CoordinationError, hasStatus, ignore, RefusedError, UnavailableError } from "../errors.js";
import { onAbort, Semaphore } from "../signals.js";
import { after, backoffMs, checkMs, now, pause } from "../time.js";
import { CLUSTER_HEADER, type Member } from "./cluster.js";
import { type ConnectionOptions, Endpoints } from "./endpoints.js";

export const CALLS_MAX = 4;

/** Calls come in bursts. Between them, the session is the client's only connection. */
const IDLE_MS = 1000;

/** A request without a user, whose response names the member's cluster. */
export const IDENTIFY: Request = { method: "GET", path: "/version" };

export interface Request {
  method: "GET" | "POST" | "PUT" | "DELETE";
  path: string;
  body?: object | string;
  /** How long the member may wait before it responds. */
  waitMs?: number;
  /** Receives each line of a streamed response. */
  onLine?: (line: string) => void;
}

/** Sends the calls for which the session has no operation. Each of them is safe to repeat. */
export class Http {
  readonly endpoints: Endpoints;
  readonly attemptTimeoutMs: number;
  readonly requestTimeoutMs: number;
  /** Called when a member has failed. */
  onLeave: (address: string) => void = ignore;
  /** Called when an endpoint belongs to another cluster. */
  warn: (message: string) => void = ignore;
  readonly #plain = new http.Agent({ keepAlive: true, timeout: IDLE_MS });
  readonly #secure: https.Agent;
  readonly #calls = new Semaphore(CALLS_MAX);
  #outage: { since: number; error: UnavailableError } | undefined;
  #isClosed = false;

  constructor(options: ConnectionOptions) {
    this.endpoints = new Endpoints(options);
    this.attemptTimeoutMs = checkMs("attemptTimeoutMs", options.attemptTimeoutMs ?? 3000, 1);
    this.requestTimeoutMs = checkMs("requestTimeoutMs", options.requestTimeoutMs ?? 10_000);
    this.#secure = new https.Agent({ ...this.endpoints.tls, keepAlive: true, timeout: IDLE_MS });
  }

  /** Sends a request until a member responds. */
  call<T>(request: Request, signal?: AbortSignal): Promise<T> {
    return this.retry((address) => this.send<T>(address, request, signal), signal);
  }

  /** Repeats an attempt while members are unavailable, until the request timeout has passed since the first failure. */
  async retry<T>(attempt: (address: string) => Promise<T>, signal?: AbortSignal): Promise<T> {
    const began = now();
    let deadline = Infinity;
    const run = () => {
      // Otherwise each call in the queue would wait for its own timeout.
      if (this.#outage && now() > Math.max(began, this.#outage.since) + this.requestTimeoutMs + this.attemptTimeoutMs) {
        deadline = -Infinity;
        throw this.#outage.error;
      }

      return attempt(this.endpoints.current);
    };
    for (let failures = 0; ; failures++) {
      try {
        return await this.#calls.run(run, signal);
      } catch (error) {
        deadline = Math.min(deadline, now() + this.requestTimeoutMs);
        if (!(error instanceof UnavailableError) || now() >= deadline) {
          throw error;
        }
      }

      await pause(backoffMs(failures), signal);
    }
  }

  /** Sends a request once, and leaves a member that fails. */
  async send<T>(address: string, request: Request, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted();
    if (this.#isClosed) {
      throw new CoordinationError("the client is closed");
    }

    try {
      const response = await this.exchange<T>(address, request, signal);
      this.#outage = undefined;
      return response;
    } catch (cause) {
      signal?.throwIfAborted();

      // Another member may have the memory that this one lacks.
      if (hasStatus(cause, 429)) {
        this.endpoints.leave(address);
      }

      if (cause instanceof RefusedError) {
        this.#outage = undefined;
        throw cause;
      }

      const error = new UnavailableError(`${address} is unavailable: ${describe(cause)}`, { cause });
      this.#outage = { since: this.#outage?.since ?? now(), error };
      this.leave(address);
      throw error;
    }
  }

  /** Sends a request once. */
  async exchange<T>(address: string, request: Request, signal?: AbortSignal): Promise<T> {
    const [url, expected] = [new URL(address), this.endpoints.pin.name];
    const isSecure = url.protocol === "https:";
    const outgoing = (isSecure ? https : http).request(url, {
      method: request.method,
      path: url.pathname.replace(/\/$/, "") + request.path,
      headers: request === IDENTIFY ? { connection: "close", [CLUSTER_HEADER]: expected ?? "any" } : this.createHeaders(),
      agent: isSecure ? this.#secure : this.#plain,
    });
    const ends = [
      after(this.attemptTimeoutMs + (request.waitMs ?? 0), () => outgoing.destroy(new Error("no response in time"))),
      onAbort(signal, () => outgoing.destroy()),
    ];
    try {
      const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
        outgoing.on("socket", (socket) => socket.unref()).on("response", resolve).on("error", reject);
        outgoing.end(typeof request.body === "object" ? JSON.stringify(request.body) : request.body);
      }).catch((error: unknown) => {
        this.endpoints.pin.observe(address, undefined, false);
        throw error;
      });
      const body = await read(response, response.statusCode === 200 ? request.onLine : undefined);
      this.#checkCluster(address, expected, response.headers, request);
      return parse(response.statusCode ?? 0, body);
    } finally {
      ends.forEach((end) => end());
    }
  }

  leave(address: string): void {
    this.endpoints.leave(address);
    this.onLeave(address);

    // If a gateway has dropped one connection, it has probably dropped the idle ones, too.
    for (const agent of [this.#plain, this.#secure]) {
      Object.values(agent.freeSockets).forEach((sockets) => sockets?.forEach((socket) => socket.destroy()));
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#plain.destroy();
    this.#secure.destroy();
  }

  createHeaders(): Record<string, string> {
    const credentials = this.endpoints.readCredentials();
    const basic = credentials && Buffer.from(`${credentials.user}:${credentials.password}`).toString("base64");
    const cluster = this.endpoints.pin.name ?? "any";
    return { "content-type": "application/json", [CLUSTER_HEADER]: cluster, ...(basic && { authorization: `Basic ${basic}` }) };
  }

  /** Called with the members that an endpoint has listed. */
  learnMembers(members: Member[]): void {
    this.endpoints.discover(members);
    if (members.length > 0 && this.endpoints.pin.setMembers(members.map((member) => member.id))) {
      this.#identifyOthers();
    }
  }

  /** Finds the cluster's other endpoints while it is alive. The one in use may not return after a restore. */
  #identifyOthers(known?: string): void {
    this.endpoints.all.filter((other) => other !== known).forEach((other) => this.exchange(other, IDENTIFY).catch(ignore));
  }

  #checkCluster(address: string, expected: string | undefined, headers: http.IncomingHttpHeaders, request: Request): void {
    const known = this.endpoints.pin.name;
    const problem = this.endpoints.checkCluster(address, expected, headers);
    if (this.endpoints.pin.name !== known) {
      this.#identifyOthers(address);
      if (known !== undefined) {
        this.warn(`cluster ${known} was restored or replaced; using cluster ${this.endpoints.pin.name} at ${address}`);
      }
    }

    if (problem && request === IDENTIFY) {
      this.warn(`${address} is not used: ${problem}`);
    }

    if (problem) {
      throw new Error(problem);
    }
  }
}

/** Encodes a name as one part of a path. */
export function segment(name: string): string {
  if (typeof name !== "string" || ["", ".", ".."].includes(name) || name.includes("\0")) {
    throw new TypeError(`${JSON.stringify(name)} cannot be a name`);
  }

  return encodeURIComponent(name);
}

/** The error for a host with several addresses has only a code. */
export function describe(error: unknown): string {
  return (error as Error | undefined)?.message || (error as NodeJS.ErrnoException | undefined)?.code || String(error);
}

async function read(response: http.IncomingMessage, onLine: Request["onLine"]): Promise<string> {
  let text = "";
  for await (const chunk of response.setEncoding("utf8")) {
    text += chunk;
    if (onLine) {
      const lines = text.split("\n");
      text = lines.pop()!;
      lines.forEach((line) => onLine(line));
    }
  }

  return text;
}

function parse<T>(status: number, body: string): T {
  if (status === 200) {
    return JSON.parse(body) as T;
  }

  // A load balancer's error says nothing about a session. Neither does a member of an earlier release, which lacks the route.
  const message: unknown = body.startsWith("{") ? JSON.parse(body).message : undefined;
  if (typeof message !== "string" || status >= 499 || status === 408 || /^there is no [A-Z]+ \//.test(message)) {
    throw new Error(`status ${status}: ${message ?? body.slice(0, 200)}`);
  }

  throw new RefusedError(status, message);
}
