import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import type { IncomingHttpHeaders } from "node:http";
import type * as https from "node:https";
import { unescape } from "node:querystring";
import { CLUSTER_HEADER, ClusterPin, type Member } from "./cluster.js";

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

/** The members of a client's cluster, and its credentials. */
export class Endpoints {
  readonly tls: ConnectionOptions["tls"];
  readonly pin: ClusterPin;
  all: string[];
  /** The addresses that members advertise. Any other can be a balancer. */
  members: string[] = [];
  /** The member for the next call. */
  current: string;
  readonly #configured: string[];
  readonly #user: { user: string; password: string } | undefined;

  constructor(options: ConnectionOptions) {
    const texts = [options?.endpoints ?? []].flat().flatMap((list) => list.split(",")).filter((url) => url.trim() !== "");
    if (texts.length === 0) {
      throw new TypeError("endpoints is empty; name at least one member");
    }

    const needsTls = options.tls?.ca !== undefined || texts.some((url) => url.includes("#ca="));
    const urls = texts.map((url) => parseEndpoint(url, needsTls));
    const named = urls.find((url) => url.username !== "");
    this.#user =
      options.user !== undefined
        ? { user: options.user, password: options.password ?? "" }
        : named && { user: unescape(named.username), password: unescape(named.password) };
    this.tls = { ...options.tls, ca: options.tls?.ca ?? findAuthority(urls) };
    this.all = this.#configured = [...new Set(urls.map(toAddress))];
    this.current = this.all[0]!;
    this.pin = new ClusterPin(this.all.length);
  }

  readCredentials(): { user: string; password: string } | undefined {
    return this.#user && { user: this.#user.user, password: this.#user.password || readToken() };
  }

  /** Returns the options with which another process reaches the same members. */
  toOptions(): ConnectionOptions {
    return { endpoints: this.rank(), tls: this.tls, ...this.#user };
  }

  rank(): string[] {
    return [this.current, ...this.all.filter((address) => address !== this.current)];
  }

  leave(address: string): void {
    if (this.current === address) {
      this.current = this.all[(this.all.indexOf(address) + 1) % this.all.length]!;
    }
  }

  /** Adds the advertised members, unless the client is behind NAT or a balancer. */
  discover(members: Member[]): void {
    const advertised = members.map(({ clientUrls }) => clientUrls.filter((url) => URL.canParse(url)).map((url) => toAddress(new URL(url))));
    const known = advertised.flat().find((address) => this.all.includes(address));
    if (known === undefined) {
      return;
    }

    const isReachable = (address: string) => address.split(":")[0] === known.split(":")[0] && isLoopback(address) === isLoopback(known);
    const addresses = advertised.map((urls) => urls.find((address) => this.#configured.includes(address)) ?? urls.find(isReachable));
    addresses.forEach((address, index) => address && this.pin.locate(members[index]!.id, address));
    this.members = addresses.flatMap((address) => address ?? []);
    const all = [...new Set([...this.#configured, ...this.members])];
    if (all.join() !== this.all.join()) {
      this.all = all;
      this.pin.setEndpointCount(all.length);
    }
  }

  /** Notes the cluster in a response. Returns the problem if it is not the one that the request expected. */
  checkCluster(address: string, expected: string | undefined, headers: IncomingHttpHeaders): string | undefined {
    const named = headers[CLUSTER_HEADER]?.toString();
    const [cluster, member] = named?.replace(";no-leader", "").split(";member=") ?? [];
    this.pin.observe(address, cluster, named?.endsWith(";no-leader") === false, member);
    const own = expected ?? this.pin.name;
    return cluster !== undefined && own !== undefined && cluster !== own
      ? `it belongs to cluster ${cluster}, but this client uses cluster ${own}; list the endpoints of one cluster only, ` +
          "or restart this client if that cluster has replaced its own"
      : undefined;
  }
}

function toAddress(url: URL): string {
  return url.origin + url.pathname.replace(/\/$/, "");
}

function isLoopback(address: string): boolean {
  return /^(localhost|127\.[\d.]+|0\.0\.0\.0|\[::1?\])$/.test(new URL(address).hostname);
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

/** Returns a pod's service account token, or nothing. It reads the file each time, because the kubelet replaces it. */
function readToken(): string {
  try {
    return readFileSync(process.env.COORDINATION_TOKEN_FILE || "/var/run/secrets/coordination/token", "utf8").trim();
  } catch {
    return "";
  }
}
