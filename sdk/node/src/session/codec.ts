import { type Long, parse } from "protobufjs";
import { Kind, type Operation, type Response, type Status, UNAVAILABLE } from "./messages.js";

/** A part of lock_streams.proto. Keys and values are text here, which has the same encoding as bytes. */
const { root } = parse(`
  syntax = "proto3";
  message Request { repeated Operation operations = 8; Hello hello = 9; }
  message Hello { string token = 1; string user = 2; string password = 3; }
  message Operation {
    int64 number = 1; Acquire acquire = 2; Release release = 3; Renew renew = 4; Observe observe = 6; Confirm confirm = 7;
    Grant grant = 8; Revoke revoke = 9;
  }
  message Grant { int64 lease_id = 1; int64 ttl = 2; }
  message Revoke { int64 lease_id = 1; string reason = 2; string detail = 3; }
  message Acquire {
    string key = 1; string value = 2; int64 lease_id = 3; string queue = 4; int32 permits = 5; string delay_marker = 7; bool is_try = 8;
    int64 fencing_token = 11; bool is_granted = 12;
  }
  message Release { int64 acquisition = 1; string key = 2; int64 fencing_token = 3; }
  message Renew { int64 lease_id = 1; }
  message Observe { string key = 1; }
  message Confirm { int64 operation = 1; }
  message Response { repeated Event events = 1; State session = 2; End end = 3; }
  message State { string token = 1; repeated Member members = 3; bool grants_leases = 4; }
  message Member { repeated string client_urls = 1; string id = 2; }
  message End { int32 code = 1; string message = 2; }
  message Event {
    int64 number = 1; int32 kind = 2; int64 fencing_token = 3; bool is_delayed = 4; int32 code = 5; string message = 6; int64 revision = 7;
    int64 lease_id = 8; int64 ttl = 9; uint64 cluster_id = 10; uint64 raft_term = 11;
  }`);
const [requests, responses] = [root.lookupType("Request"), root.lookupType("Response")];

type Integers = Record<"number" | "fencingToken" | "revision" | "leaseId" | "ttl" | "clusterId" | "raftTerm", Long | number>;

interface Decoded {
  events: (Status & Integers & { kind: Kind; isDelayed: boolean })[];
  session: { token: string; members: { id: string; clientUrls: string[] }[]; grantsLeases: boolean } | null;
  end: Status | null;
}

export function encodeHello(hello: { token?: string; user?: string; password?: string }): Uint8Array {
  return requests.encode({ hello }).finish();
}

/** It lists the fields of frequent operations, because a spread is several times slower. */
export function encode(operations: Operation[]): Uint8Array {
  const converted = operations.map(({ number, acquire, release, renew, grant, revoke, observe, confirm }) => ({
    number,
    acquire: acquire && {
      key: acquire.key, value: acquire.value, leaseId: toLong(acquire.leaseId), queue: acquire.queue, permits: 1,
      delayMarker: acquire.delayMarker, isTry: acquire.isTry, fencingToken: toLong(acquire.fencingToken), isGranted: acquire.isGranted,
    },
    release: release && { acquisition: release.acquisition, key: release.key, fencingToken: toLong(release.fencingToken) },
    renew: renew && { leaseId: toLong(renew.leaseId) },
    grant: grant && { ...grant, leaseId: toLong(grant.leaseId) },
    revoke: revoke && { ...revoke, leaseId: toLong(revoke.leaseId) },
    observe,
    confirm,
  }));
  return requests.encode({ operations: converted }).finish();
}

export function decode(bytes: Uint8Array): Response {
  const { events, session, end } = responses.decode(bytes) as unknown as Decoded;
  return {
    events: events.map((event) => ({
      number: toNumber(event.number),
      kind: event.kind,
      fencingToken: toBigInt(event.fencingToken),
      isDelayed: event.isDelayed,
      failure: event.kind === Kind.Failed ? { code: event.code, message: event.message } : undefined,
      revision: toNumber(event.revision),
      leaseId: toBigInt(event.leaseId),
      ttl: toNumber(event.ttl),
      clusterId: toBigInt(event.clusterId),
      raftTerm: toNumber(event.raftTerm),
    })),
    session: session
      ? { token: session.token, members: session.members, grantsLeases: session.grantsLeases }
      : undefined,
    end: end ? { code: end.code || UNAVAILABLE, message: end.message } : undefined,
  };
}

function toLong(value: bigint | undefined): Long | undefined {
  return value ? { low: Number(value & 0xffffffffn) | 0, high: Number(value >> 32n) | 0, unsigned: false } : undefined;
}

function toNumber(value: Long | number): number {
  return typeof value === "number" ? value : value.high * 2 ** 32 + (value.low >>> 0);
}

function toBigInt(value: Long | number): bigint {
  return typeof value === "number" ? BigInt(value) : (BigInt(value.high) << 32n) + BigInt(value.low >>> 0);
}
