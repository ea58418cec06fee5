// What holders and waiters publish about their process, in the format of HolderDocument.cs. `coordctl` and the console show it.
import { randomBytes } from "node:crypto";
import { hostname } from "node:os";
import { segment } from "../connection/http.js";
import { fieldsOf } from "../connection/store.js";
import type { Context } from "../context.js";

const host = hostname();
const processId = randomBytes(6).toString("hex");
let candidates = 0;
let described = { at: 0, text: "" };

/** The holder of a lock at the time of a read. It describes its own process, and etcd's clients do not. */
export interface LockHolder {
  fencingToken: bigint;
  host: string | undefined;
  process: string | undefined;
  pid: number | undefined;
  /** By the holder's clock. It is missing in the first second. */
  acquiredAt: Date | undefined;
  waiters: number;
}

/** Returns a unique name in the form of UniqueId.cs. Containers can share a host name and a process id. */
export function nameCandidate(): string {
  return `${host}-${processId}-${++candidates}`;
}

/** Busy locks need many descriptions in each millisecond. */
export function describeProcess(holds?: Record<string, string>): string {
  const at = Date.now();
  if (at !== described.at) {
    described = { at, text: JSON.stringify({ host, process: process.title.slice(0, 256), pid: process.pid, since: new Date(at) }) };
  }

  return holds ? JSON.stringify({ ...JSON.parse(described.text), holds }) : described.text;
}

export async function findHolder({ store }: Context, name: string, signal: AbortSignal): Promise<LockHolder | null> {
  segment(name);
  const prefix = `locks/${name}/`;
  const queue = (await store.read(prefix, signal)).filter(({ key }) => /^[\da-f]+$/.test(key.slice(prefix.length)));
  const [first] = queue.toSorted((one, other) => Number(one.created - other.created));
  const fields = fieldsOf(first);
  const text = (field: string) => (typeof fields[field] === "string" ? fields[field] : undefined);
  const acquired = Date.parse(text("acquired") ?? "");
  return !first ? null : {
    fencingToken: first.created, host: text("host"), process: text("process"), pid: typeof fields.pid === "number" ? fields.pid : undefined,
    acquiredAt: Number.isNaN(acquired) ? undefined : new Date(acquired), waiters: queue.length - 1,
  };
}
