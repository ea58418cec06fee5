// Lets the guard renew the locks of this thread while a command blocks it.
import { serialize } from "node:v8";
import type { Http } from "../connection/http.js";
import type { Blockage, Blocked, Renewal } from "../guard/order.js";
import { askRenewals, sendBlockage } from "../guard/orders.js";
import { attempt, readUptime } from "../guard/processes.js";
import { describeTrust } from "../guard/trust.js";
import { findRoute } from "../session/fallback.js";
import { now } from "../time.js";
import type { Deadline } from "./deadline.js";
import { held } from "./held.js";
import type { Jobs } from "./jobs.js";

/** Each lock needs a long poll, and adds to the message for every blocking command. */
const LOCKS_MAX = 32;

/** The command can also be the work of a lock that does not own it, as after `campaign`. Only the work of a closed client is over. */
export function whileRenewed<T>(owners: Jobs[], block: () => T): T {
  const others = held.values().filter((jobs) => !jobs.context.closing.signal.aborted).take(LOCKS_MAX);
  const deadlines = [...new Set([...owners, ...others])].map((jobs) => jobs.deadline).filter((one) => !one.hasPassed);
  if (deadlines.length === 0 || process.platform !== "linux") {
    return block();
  }

  sendBlockage(describe(deadlines), deadlines[0]!.position.context.warn);
  try {
    return block();
  } finally {
    takeOver(deadlines, askRenewals());
  }
}

function describe(deadlines: Deadline[]): Blockage {
  const clients = [...new Set(deadlines.map(({ position }) => position.context.http))];
  const needsTrust = clients.some(({ endpoints }) => endpoints.tls?.ca === undefined && endpoints.current.startsWith("https:"));
  return {
    locks: deadlines.map((one) => describeLock(one, clients)),
    // TLS options can have functions, which the guard cannot get.
    connections: clients.map(({ endpoints }) => attempt(() => serialize(endpoints.toOptions()).toString("base64")) ?? ""),
    trust: needsTrust ? attempt(describeTrust) : undefined,
  };
}

function describeLock(deadline: Deadline, clients: Http[]): Blocked {
  const { context: { http }, lease, ticket } = deadline.position;
  return {
    hold: deadline.read(), key: ticket.key, token: `${ticket.token}`, leaseId: `${lease.id}`, route: findRoute(ticket.acquire!.queue),
    client: clients.indexOf(http), cluster: http.endpoints.pin.name,
    renewUntil: Math.min(Number.MAX_SAFE_INTEGER, readUptime() + (deadline.blockLimit?.time ?? Infinity) - now()),
    limit: deadline.blockLimit?.reason,
  };
}

function takeOver(deadlines: Deadline[], renewals: Renewal[]): void {
  const offset = now() - readUptime();
  const results = deadlines.map(({ id, position }) => ({ position, ...renewals.find((one) => one.id === id) }));

  // A loss calls listeners, which can look at the other locks.
  results.forEach(({ position, renewedAt }) => renewedAt && position.extend(renewedAt + offset));
  for (const { position, removedAt, problem } of results) {
    if (removedAt) {
      position.lose(problem ?? `the key ${position.ticket.key} was removed`, removedAt + offset);
    } else if (problem && now() >= position.deadline) {
      position.lease.ending ??= { reason: "expired" };
      position.lose(`${position.ticket.key} was not renewed during a blocking command: ${problem}`);
    }
  }
}
