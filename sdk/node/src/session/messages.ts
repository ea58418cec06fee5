// The messages of lock_streams.proto that this client uses, and the meaning of their statuses.
import type { Member } from "../connection/cluster.js";
import { RefusedError } from "../errors.js";

export enum Kind { Failed, Queued, Granted, Busy, Lost, Released, Renewed, Registered, Changed, Confirmed }

export interface Status {
  code: number;
  message: string;
}

export interface Acquire {
  key: string;
  value: string;
  leaseId: bigint;
  queue: string;
  delayMarker?: string;
  isTry?: boolean;
  fencingToken?: bigint;
  isGranted?: boolean;
}

export interface LeaseCall {
  grant?: { leaseId: bigint; ttl: number };
  revoke?: { leaseId: bigint; reason?: string; detail?: string };
}

export interface Operation extends LeaseCall {
  number: number;
  acquire?: Acquire;
  release?: { acquisition: number; key?: string; fencingToken?: bigint };
  renew?: { leaseId: bigint };
  observe?: { key: string };
  confirm?: { operation: number };
}

export interface Event {
  number: number;
  kind: Kind;
  fencingToken?: bigint;
  isDelayed?: boolean;
  failure?: Status;
  revision?: number;
  leaseId?: bigint;
  ttl?: number;
  clusterId?: bigint;
  raftTerm?: number;
}

export interface Response {
  events: Event[];
  session?: { token: string; members: Member[]; grantsLeases: boolean };
  end?: Status;
}

/** Moves the messages of one link. It reports a failure as a response with `end`, and never calls back synchronously. */
export interface Carrier {
  send(operations: Operation[]): void;
  close(): void;
}

export const UNIMPLEMENTED = 12;
export const UNAVAILABLE = 14;

/** The gRPC codes that a repetition does not change, with their HTTP statuses. */
const REFUSALS = new Map([[3, 400], [5, 404], [6, 409], [7, 403], [8, 429], [9, 400], [11, 400], [12, 405], [16, 401]]);

export const isTokenRejected = ({ message }: Status) =>
  /^etcdserver: (invalid auth token|revision of auth store is old|user name is empty)/.test(message);
export const isPasswordRejected = ({ message }: Status) => message.startsWith("etcdserver: authentication failed");
export const isDenied = (status: Status) => [7, 16].includes(status.code) || isTokenRejected(status) || isPasswordRejected(status);

/** Whether the member lacks the memory or the disk. Another one may serve the request. */
export const isDeclined = ({ message }: Status) => message === "etcdserver: too many requests" || message.endsWith("; use another member");
export const isRefusal = (status: Status) =>
  REFUSALS.has(status.code) && !isDeclined(status) &&
  !/^(etcdserver: not? leader|coordination: this member is a witness)/.test(status.message);

export function toError(status: Status): RefusedError {
  return new RefusedError(isDenied(status) && status.code !== 7 ? 401 : (REFUSALS.get(status.code) ?? 400), status.message);
}

export function toStatus({ status, message }: RefusedError): Status {
  return { code: [...REFUSALS].find((pair) => pair[1] === status)?.[0] ?? 3, message };
}
