import { ignore, type LockLostError } from "../errors.js";
import { withAny } from "../signals.js";
import type { Position } from "./position.js";

/** The exception of a scope waits for the reason, so the time is short. */
const LOOKUP_MS = 1000;

const EXPIRED = "expired: its lease was not renewed";

interface Timeline {
  entries?: { reason: string; description: string }[];
}

/** Adds the reason from the timeline to the error of a lost hold, and warns of the loss. A failed lookup is no error. */
export async function explainLoss({ context, ticket, lease }: Position, loss: LockLostError): Promise<void> {
  const name = encodeURIComponent(Buffer.from(ticket.key.slice(0, ticket.key.lastIndexOf("/"))).toString());
  const request = { method: "GET", path: `/v1/timeline?name=${name}&fencing_token=${ticket.token}` } as const;
  const read = (signal: AbortSignal) => context.descriptions.run(() => context.http.call<Timeline>(request, signal), signal);
  const timeline = await context.retaining(withAny([], read, LOOKUP_MS)).catch(ignore);
  const recorded = timeline?.entries?.find(({ reason }) => ["expired", "crashed", "removed"].includes(reason))?.description;
  const reason = recorded ?? (lease.ending?.reason === "expired" ? EXPIRED : undefined);
  const warning = `lost ${ticket.key} with the token ${ticket.token} (${reason ?? loss.message})`;
  loss.message += reason ? ` (${reason})` : "";

  // A handler that throws must not interrupt the release.
  queueMicrotask(() => context.warn(warning));
}
