// Lock delays, with the keys of LockDelay.cs. A holder writes a marker without a lease, and deletes it when it releases the lock. A
// waiter that finds the marker attaches it to a lease that is never renewed, and waits until it has expired.
import { fieldsOf, isCreatedAt, isUnchanged, put, remove } from "../connection/store.js";
import { type Context, TTL_MS_MAX } from "../context.js";
import { hasStatus } from "../errors.js";
import { withAny } from "../signals.js";
import { now } from "../time.js";
import type { Position } from "./position.js";

/** Starts the delay of a lost holder, and waits for its end. A user who may not read the marker ignores it, as etcdctl does. */
export async function awaitDelay({ store, http, session }: Context, key: string, deadline: number, signal: AbortSignal): Promise<void> {
  for (;;) {
    const [marker] = await store.read(key, signal).catch((error: unknown) => (hasStatus(error, 403) ? [] : Promise.reject(error)));
    if (!marker) {
      return;
    }

    const delayMs = Math.min(Number(fieldsOf(marker).delayMilliseconds), TTL_MS_MAX);
    if (marker.lease !== 0n) {
      await withAny([signal], (any) => session.untilChanged(key, marker.modified, any), deadline - now());
    } else if (delayMs > 0) {
      const body = { TTL: Math.ceil(delayMs / 1000), for_session: true };
      const lease = await http.call<{ ID: string }>({ method: "POST", path: "/v3/lease/grant", body }, signal);
      await store.commit([isUnchanged(marker)], [put(key, marker.value, BigInt(lease.ID))], signal);
    } else {
      await store.commit([isUnchanged(marker)], [remove(key)], signal);
    }
  }
}

export async function writeMarker(holder: Position, key: string, delayMs: number, signal: AbortSignal): Promise<void> {
  const { ticket, context } = holder;
  const value = `{"token":${ticket.token},"delayMilliseconds":${Math.ceil(delayMs)}}`;
  holder.marker = key;
  if (!(await context.store.commit([isCreatedAt(ticket.key, ticket.token)], [put(key, value, 0n)], signal))) {
    holder.lose(`the key ${ticket.key} was removed`);
  }

  holder.delayMs = delayMs;
}
