// Lets the guard renew the locks of a blocking command.
import { serialize } from "node:v8";
import type { Blocked } from "../guard/order.js";
import { askRenewals, sendBlocked } from "../guard/orders.js";
import { attempt, readUptime } from "../guard/processes.js";
import { findRoute } from "../session/fallback.js";
import { now } from "../time.js";
import type { Deadline } from "./deadline.js";
import { held } from "./held.js";
import type { Jobs } from "./jobs.js";

/** Each lock adds a message to every blocking command. */
const PLAIN_LOCKS_MAX = 8;

/** Any command can be the work of a lock without a function, as after `campaign`. So those are renewed like the command's owners. */
export function whileRenewed<T>(owners: Jobs[], block: () => T): T {
  const plain = held.values().filter((jobs) => !jobs.hasFunction && !jobs.context.closing.signal.aborted).take(PLAIN_LOCKS_MAX);
  const deadlines = [...new Set([...owners, ...plain])].map((jobs) => jobs.deadline);

  // TLS options can have functions, which the guard cannot get.
  const locks = deadlines.filter((one) => !one.hasPassed).flatMap((one) => attempt(() => describe(one)) ?? []);
  if (locks.length === 0 || process.platform !== "linux") {
    return block();
  }

  sendBlocked(locks, deadlines[0]!.position.context.warn);
  try {
    return block();
  } finally {
    const [renewals, offset] = [new Map(askRenewals().map((one) => [one.id, one])), now() - readUptime()];
    const results = deadlines.map(({ id, position }) => ({ position, ...renewals.get(id) }));

    // A loss calls listeners, which can look at the other locks.
    results.forEach(({ position, renewedAt }) => renewedAt && position.extend(renewedAt + offset));
    for (const { position, removedAt } of results) {
      void (removedAt && position.lose(`the key ${position.ticket.key} was removed`, removedAt + offset));
    }
  }
}

function describe(deadline: Deadline): Blocked {
  const { context: { http: { endpoints, attemptTimeoutMs } }, lease, ticket } = deadline.position;
  const connection = serialize({ ...endpoints.toOptions(), attemptTimeoutMs });
  return {
    hold: deadline.read(), key: ticket.key, token: `${ticket.token}`, leaseId: `${lease.id}`, route: findRoute(ticket.acquire!.queue),
    connection: connection.toString("base64"), cluster: endpoints.pin.name,
    renewUntil: Math.min(Number.MAX_SAFE_INTEGER, readUptime() + deadline.blockLimit - now()),
  };
}
