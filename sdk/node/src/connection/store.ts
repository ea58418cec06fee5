import type { Http, Request } from "./http.js";

export interface Entry {
  key: string;
  value: string;
  lease: bigint;
  created: bigint;
  modified: bigint;
}

export interface RangeResponse {
  kvs?: { key: string; value?: string; lease?: string; create_revision: string; mod_revision: string }[];
}

/** Reads and writes the keys of recipes with etcd's JSON routes. */
export class Store {
  readonly #http: Http;

  constructor(http: Http) {
    this.#http = http;
  }

  /** Reads a key, or all keys with a prefix that ends with a slash. */
  async read(key: string, signal?: AbortSignal): Promise<Entry[]> {
    return toEntries(await this.#http.call(rangeRequest(key), signal));
  }

  /** Writes if all conditions are true, and returns whether they were. */
  async commit(compare: object[], success: object[], signal?: AbortSignal): Promise<boolean> {
    const request: Request = { method: "POST", path: "/v3/kv/txn", body: { compare, success } };
    return (await this.#http.call<{ succeeded?: boolean }>(request, signal)).succeeded === true;
  }
}

const encode = (text: string) => Buffer.from(text).toString("base64");
const decode = (text = "") => Buffer.from(text, "base64").toString();

export const range = (key: string) => ({ key: encode(key), range_end: key.endsWith("/") ? encode(`${key.slice(0, -1)}0`) : "" });
export const rangeRequest = (key: string): Request => ({ method: "POST", path: "/v3/kv/range", body: range(key) });
export const isUnchanged = (entry: Entry) => ({ key: encode(entry.key), target: "MOD", mod_revision: `${entry.modified}` });
export const isCreatedAt = (key: string, revision: bigint) => ({ key: encode(key), target: "CREATE", create_revision: `${revision}` });
export const remove = (key: string) => ({ request_delete_range: { key: encode(key) } });

/** Without a lease, the key keeps its own. */
export function put(key: string, value: string, lease?: bigint): object {
  return { request_put: { key: encode(key), value: encode(value), lease: `${lease ?? 0}`, ignore_lease: lease === undefined } };
}

export function toEntries({ kvs = [] }: RangeResponse): Entry[] {
  return kvs.map((one) => ({
    key: decode(one.key),
    value: decode(one.value),
    lease: BigInt(one.lease ?? 0),
    created: BigInt(one.create_revision),
    modified: BigInt(one.mod_revision),
  }));
}

/** Returns the fields of a JSON object, and none for any other value. */
export function fieldsOf(entry: Entry | undefined): Record<string, unknown> {
  try {
    return { ...JSON.parse(entry?.value ?? "{}") };
  } catch {
    return {};
  }
}
