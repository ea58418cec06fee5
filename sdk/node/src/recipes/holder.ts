// What holders and waiters publish about their process, in the format of HolderDocument.cs. `coordctl` and the console show it.
import { randomBytes } from "node:crypto";
import { hostname } from "node:os";
import { segment } from "../connection/http.js";
import { fieldsOf, isCreatedAt, put } from "../connection/store.js";
import type { Context } from "../context.js";
import { ignore, LockLostError } from "../errors.js";
import { after, now } from "../time.js";
import type { Lock } from "./lock.js";

/** Shorter holds cost no second write. */
const DESCRIBED_AFTER_MS = 1000;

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

/** Publishes the time of the acquisition, by which the doctor finds stuck locks, and signals work that exceeds its maximum hold time. */
export function superviseHold(lock: Lock, maxHoldMs: number | undefined): void {
  const { context, lease, described: own } = lock.position;
  const acquired = new Date();
  const deadline = now() + (maxHoldMs ?? Infinity);
  const describe = () => {
    const maxHoldSeconds = maxHoldMs === Infinity ? -1 : maxHoldMs && maxHoldMs / 1000;
    const value = JSON.stringify({ ...JSON.parse(own.value), acquired, maxHoldSeconds });
    const write = () => context.store.commit([isCreatedAt(lock.key, lock.fencingToken)], [put(own.key, value, lease.id)]);
    context.descriptions.run(async () => lock.remainingMs > 0 && write()).catch(ignore);
  };
  lock.checkLimit = () => {
    if (now() >= deadline && !lock.overdue && lock.remainingMs > 0) {
      lock.overdue = new LockLostError(`${lock.key} has exceeded its maxHoldMs of ${maxHoldMs}; it stays held until its work ends`);
      lease.ending ??= { reason: "failed", detail: "it exceeded its maximum hold time" };
      lock.stop(lock.overdue);
      context.warn(lock.overdue.message);
    }
  };
  const check = () => void (now() < deadline ? (stopLimit = after(deadline - now(), check)) : lock.checkLimit?.());
  let stopLimit = after(maxHoldMs ?? Infinity, check);
  const stopDescription = after(DESCRIBED_AFTER_MS, describe);
  lock.beforeRelease.push(async () => void [stopLimit(), stopDescription()]);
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
