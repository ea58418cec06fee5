import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { unescape } from "node:querystring";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { CLUSTER_HEADER, ClusterPin, RESTORED_HEADER } from "./cluster.js";
import { RefusedError, UnavailableError } from "./errors.js";
import { backoffMs, Moment, pause } from "./time.js";

/** The longest wait of one request. It is below the idle timeouts of load balancers, and bounds the cost of a dead connection. */
export const POLL_MS = 30_000;

/** The wait of a holder's watch. It bounds how late a removal is noticed if only the connection of the watch has died. */
export const WATCH_MS = 5000;

/** A long poll cannot tell a frozen member from a held lock, so a member with long polls gets a short read at this interval. */
const PROBE_MS = 2000;

/** A request without a user, whose response names the member's cluster. */
const IDENTIFY: Request = { method: "GET", path: "/version" };

const ABANDONED = new Error("another request to it has failed");

export interface ConnectionOptions {
  /** The client URLs of the members, such as `http://127.0.0.1:2379`, in the order of preference. Commas separate several. */
  endpoints: string | string[];
  /** The user, if the cluster has users. The default is that of an endpoint such as `https://alice:secret@host`, or of the certificate. */
  user?: string;
  password?: string;
  /** The CA to trust, and the client certificate with its key, in PEM format. The default CA is that of an endpoint with `#ca=...`. */
  tls?: Pick<https.AgentOptions, "ca" | "cert" | "key" | "passphrase" | "servername">;
  /** The time for one member to respond before the next one is tried. The default is 3 seconds. */
  attemptTimeoutMs?: number;
  /** The time for which a request is retried before it fails with an UnavailableError. The default is 10 seconds. */
  requestTimeoutMs?: number;
}

export interface Request {
  method: "GET" | "POST" | "PUT" | "DELETE";
  path: string;
  body?: object;
  /** How long the member may wait before it responds. */
  waitMs?: number;
  /** Lowers the attempt timeout. */
  timeoutMs?: number;
  /** The path of the short read that checks the member during the wait. */
  probe?: string;
}

/** Sends requests to one member, and moves to the next when it fails. Every request of this package is safe to repeat. */
export class Transport {
  readonly #endpoints: URL[];
  readonly #pin: ClusterPin;
  readonly #user: { name: string; password: string } | undefined;
  readonly #plain = new http.Agent({ keepAlive: true });
  readonly #secure: https.Agent;
  readonly #attemptTimeoutMs: number;
  readonly #requestTimeoutMs: number;

  /** The long polls, with their members. A frozen member is only noticed by other requests, which then end them. */
  readonly #polls = new Map<http.ClientRequest, { member: URL; probe: string }>();
  readonly #probed = new Set<URL>();
  #current = 0;

  constructor(options: ConnectionOptions) {
    const urls = [options.endpoints].flat().flatMap((list) => list.split(","));
    const needsTls = options.tls?.ca !== undefined || urls.some((url) => url.includes("#ca="));
    this.#endpoints = urls.filter((url) => url.trim() !== "").map((url) => parseEndpoint(url, needsTls));
    if (this.#endpoints.length === 0) {
      throw new TypeError("endpoints is empty; name at least one member");
    }

    this.#pin = new ClusterPin(this.#endpoints.length);
    const named = this.#endpoints.find((endpoint) => endpoint.username !== "");
    this.#user =
      options.user !== undefined
        ? { name: options.user, password: options.password ?? "" }
        : named && { name: unescape(named.username), password: unescape(named.password) };

    const ca = findAuthority(this.#endpoints);
    for (const endpoint of this.#endpoints) {
      endpoint.username = endpoint.password = endpoint.hash = "";
    }

    this.#secure = new https.Agent({ ...options.tls, ca: options.tls?.ca ?? ca, keepAlive: true });
    this.#attemptTimeoutMs = options.attemptTimeoutMs ?? 3000;
    this.#requestTimeoutMs = options.requestTimeoutMs ?? 10_000;
  }

  /** Sends a request until a member responds. */
  call<T>(request: Request, signal?: AbortSignal): Promise<T> {
    return this.retry(() => this.send<T>(request, signal), signal);
  }

  /** Repeats an attempt while members are unavailable, until the request timeout has passed since the first failure. */
  async retry<T>(attempt: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    let failed: Moment | undefined;
    for (let failures = 0; ; failures++) {
      try {
        return await attempt();
      } catch (error) {
        failed ??= new Moment();
        if (!(error instanceof UnavailableError) || failed.elapsedMs >= this.#requestTimeoutMs) {
          throw error;
        }
      }

      await pause(backoffMs(failures), signal);
    }
  }

  /** Sends a request once. */
  async send<T>(request: Request, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted();
    return this.#sendTo(this.#endpoints[this.#current]!, request, signal);
  }

  close(): void {
    this.#plain.destroy();
    this.#secure.destroy();
  }

  async #sendTo<T>(endpoint: URL, request: Request, signal?: AbortSignal): Promise<T> {
    try {
      return await this.#exchange(endpoint, request, signal);
    } catch (error) {
      signal?.throwIfAborted();
      if (error instanceof RefusedError) {
        // Another member may have the memory that this one lacks.
        if (error.status === 429) {
          this.#leave(endpoint);
        }

        throw error;
      }

      if (error !== ABANDONED) {
        this.#leave(endpoint);
        this.#polls.forEach(({ member }, poll) => member === endpoint && poll.destroy(ABANDONED));

        // If a gateway has dropped this connection, it has probably dropped the idle ones, too.
        for (const agent of [this.#plain, this.#secure]) {
          Object.values(agent.freeSockets).forEach((sockets) => sockets?.forEach((socket) => socket.destroy()));
        }
      }

      throw new UnavailableError(`${endpoint.origin} is unavailable: ${(error as Error).message}`, { cause: error });
    }
  }

  /** Runs while the member has long polls. Like any failed request, a failed probe ends them. */
  async #probe(endpoint: URL): Promise<void> {
    this.#probed.add(endpoint);
    for (;;) {
      await sleep(PROBE_MS, undefined, { ref: false });
      const poll = [...this.#polls.values()].find(({ member }) => member === endpoint);
      if (!poll) {
        this.#probed.delete(endpoint);
        return;
      }

      await this.#sendTo(endpoint, { method: "GET", path: poll.probe }).catch(() => undefined);
    }
  }

  #createHeaders(): Record<string, string> {
    const headers: Record<string, string> = { "content-type": "application/json" };
    if (this.#user !== undefined) {
      headers.authorization = `Basic ${Buffer.from(`${this.#user.name}:${this.#user.password || readToken()}`).toString("base64")}`;
    }

    return headers;
  }

  async #exchange<T>(endpoint: URL, request: Request, signal: AbortSignal | undefined): Promise<T> {
    const isSecure = endpoint.protocol === "https:";
    const expected = this.#pin.id;
    const outgoing = (isSecure ? https : http).request(endpoint, {
      method: request.method,
      path: endpoint.pathname.replace(/\/$/, "") + request.path,
      headers: { ...(request === IDENTIFY ? { connection: "close" } : this.#createHeaders()), [CLUSTER_HEADER]: expected ?? "any" },
      agent: isSecure ? this.#secure : this.#plain,
      signal,
    });
    const timeoutMs = Math.min(this.#attemptTimeoutMs, request.timeoutMs ?? Infinity) + (request.waitMs ?? 0);
    const timer = setTimeout(() => outgoing.destroy(new Error("no response in time")), timeoutMs);
    if (request.waitMs && request.probe) {
      this.#polls.set(outgoing, { member: endpoint, probe: request.probe });
      if (!this.#probed.has(endpoint)) {
        void this.#probe(endpoint);
      }
    }

    try {
      const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
        outgoing.on("response", resolve).on("error", reject).end(request.body && JSON.stringify(request.body));
      }).catch((error: unknown) => {
        this.#pin.observe(endpoint, undefined, false);
        throw error;
      });
      const body = await text(response);
      this.#checkCluster(endpoint, expected, response.headers);
      return parseResponse(response.statusCode ?? 0, body);
    } finally {
      clearTimeout(timer);
      this.#polls.delete(outgoing);
    }
  }

  #checkCluster(endpoint: URL, expected: string | undefined, headers: http.IncomingHttpHeaders): void {
    const named = headers[CLUSTER_HEADER]?.toString();
    const cluster = named?.replace(";no-leader", "");
    if (this.#pin.observe(endpoint, cluster, cluster !== undefined && cluster === named, Number(headers[RESTORED_HEADER]) || 0)) {
      // Find the cluster's other endpoints while it is alive. This one may not return after a restore.
      for (const other of this.#endpoints.filter((url) => url !== endpoint)) {
        this.#exchange(other, IDENTIFY, undefined).catch(() => undefined);
      }
    }

    const own = expected ?? this.#pin.id;
    if (cluster !== undefined && own !== undefined && cluster !== own) {
      throw new Error(`it belongs to cluster ${cluster}, but this client uses cluster ${own}; list the endpoints of one cluster only`);
    }
  }

  #leave(endpoint: URL): void {
    if (this.#endpoints[this.#current] === endpoint) {
      this.#current = (this.#current + 1) % this.#endpoints.length;
    }
  }
}

/** Encodes a name as one part of a path. */
export function segment(name: string): string {
  if (["", ".", ".."].includes(name) || name.includes("\0")) {
    throw new TypeError(`${JSON.stringify(name)} cannot be a name`);
  }

  return encodeURIComponent(name);
}

function parseEndpoint(endpoint: string, needsTls: boolean): URL {
  const shown = endpoint.replace(/[^/]*@/, "");
  if (!(needsTls ? /^https:\/\//i : /^https?:\/\//i).test(endpoint.trim())) {
    const schemes = needsTls ? "https://, because a CA is set" : "http:// or https://";
    throw new TypeError(`the endpoint "${shown}" must begin with ${schemes}`);
  }

  // The error of the constructor would contain the password.
  if (!URL.canParse(endpoint)) {
    throw new TypeError(`the endpoint "${shown}" is not a URL`);
  }

  return new URL(endpoint);
}

/** Returns the CA of a connection setting that ends with `#ca=...`, in PEM format. */
function findAuthority(endpoints: URL[]): string | undefined {
  const encoded = endpoints.find((endpoint) => endpoint.hash.startsWith("#ca="))?.hash.slice("#ca=".length);
  try {
    return encoded === undefined ? undefined : new X509Certificate(Buffer.from(encoded, "base64url")).toString();
  } catch (error) {
    throw new TypeError("the certificate after #ca= in the endpoints is damaged; copy the whole setting again", { cause: error });
  }
}

function parseResponse<T>(status: number, body: string): T {
  if (status === 200) {
    return JSON.parse(body) as T;
  }

  // A load balancer's error says nothing about a session. Neither does a member of an earlier release, which lacks the route.
  const message: unknown = body.startsWith("{") ? JSON.parse(body).message : undefined;
  if (typeof message !== "string" || status >= 499 || /^there is no [A-Z]+ \//.test(message)) {
    throw new Error(`status ${status}: ${message ?? body.slice(0, 200)}`);
  }

  throw new RefusedError(status, message);
}

/** Returns a pod's service account token, or nothing. It reads the file each time, because the kubelet replaces it. */
function readToken(): string {
  try {
    return readFileSync(process.env.COORDINATION_TOKEN_FILE || "/var/run/secrets/coordination/token", "utf8").trim();
  } catch {
    return "";
  }
}
