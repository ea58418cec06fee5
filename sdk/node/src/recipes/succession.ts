// Priorities and handovers, with the keys and rules of Candidacy.cs; see docs/reference/registry-layout.md.
import { type Entry, fieldsOf, isUnchanged, put, remove } from "../connection/store.js";
import { CoordinationError, hasStatus, ignore } from "../errors.js";
import { pause } from "../time.js";
import type { Position } from "./position.js";

const priorityKey = (election: string, lease: bigint) => `${election}.succession/priority-${lease.toString(16)}`;
const handoverKey = (election: string) => `${election}.succession/handover`;

export async function publishPriority(
  { context, lease }: Position, election: string, priority: number, signal: AbortSignal,
): Promise<void> {
  await context.store.commit([], [put(priorityKey(election, lease.id), `${priority}`, lease.id)], signal);
}

/** Runs until the candidate has left. A leader needs a watch only during a handover. */
export async function followSuccession(candidate: Position, election: string): Promise<void> {
  const { context: { session, watcher }, ticket, ended } = candidate;
  while (!ended.aborted) {
    try {
      await (ticket.stage === "holding" ? session.untilChanged(handoverKey(election), 0n, ended) : undefined);
      for await (const hasHandover of watcher.follow([`${election}.succession/`, `${election}/`], () => step(candidate, election), ended)) {
        if (!hasHandover && ticket.stage === "holding") {
          break;
        }
      }
    } catch (error) {
      // A user with permission only for the queue keeps its position.
      if (hasStatus(error, 403)) {
        return;
      }

      await pause(1000, ended).catch(ignore);
    }
  }
}

/** Does what the election's state requires of the candidate. Returns whether a handover is requested. */
async function step(candidate: Position, election: string): Promise<boolean> {
  const { context: { store }, lease, ended } = candidate;
  const succession = new Map((await store.read(`${election}.succession/`, ended)).map((entry) => [entry.key, entry]));
  const queue = (succession.size === 0 ? [] : await store.read(`${election}/`, ended))
    .filter((entry) => entry.lease !== 0n && !entry.key.includes("/", election.length + 1))
    .toSorted((first, second) => Number(first.created - second.created));
  const place = queue.findIndex((entry) => entry.lease === lease.id);
  const request = succession.get(handoverKey(election));
  const { to, accepted } = fieldsOf(request);
  const isSuccessor = (entry?: Entry) => entry !== undefined && accepted === true && to === entry.lease.toString(16);
  const rankOf = (entry: Entry) => (isSuccessor(entry) ? Infinity : Number(succession.get(priorityKey(election, entry.lease))?.value) || 0);
  if (request && place >= 0 && to === lease.id.toString(16) && (place === 0 || accepted !== true)) {
    const write = place === 0 ? remove(request.key) : put(request.key, JSON.stringify({ to, accepted: true }));
    await store.commit([isUnchanged(request)], [write], ended);
  } else if (place === 0 && isSuccessor(queue[1])) {
    candidate.handover.abort(new CoordinationError("the leadership is handed over"));
  } else if (place > 0 && candidate.ticket.stage === "waiting" && queue.slice(place).some((one) => rankOf(one) > rankOf(queue[place]!))) {
    candidate.lose("a preferred candidate is behind this one");
  }

  return request !== undefined;
}
