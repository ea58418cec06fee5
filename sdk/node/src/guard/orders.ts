// The holder's side of the guard. One guard serves all clients of a thread, from the first order until a minute after the last.
import { ignore, type Warn } from "../errors.js";
import { isPlainNode } from "../runtime.js";
import { after } from "../time.js";
import { Channel } from "./channel.js";
import { type Connection, launchInside, launchProcess } from "./launch.js";
import type { Blockage, Order, Renewal, Report } from "./order.js";
import { attempt, readStatus } from "./processes.js";

const IDLE_MS = 60_000;

/** An order without processes, which keeps the guard alive while it renews. */
const PLACEHOLDER: Order = { id: 0, since: 0, holds: [], endsWithHolder: true };

interface Sent {
  order: Order;
  onEnd: (report: Report) => void;
  warn: Warn;
}

const orders = new Map<number, Sent>();
let connection: Connection | undefined;
let stopIdleTimer: (() => void) | undefined;

/** The order has left this process when the call returns, unless the guard is far behind. */
export function sendOrder(sent: Sent): void {
  stopIdleTimer?.();
  orders.set(sent.order.id, sent);
  (connection ??= connect(true)).send(sent.order);
}

export function cancelOrder(id: number): void {
  if (!orders.delete(id)) {
    return;
  }

  connection!.send(id);
  if (orders.size === 0) {
    stopIdleTimer = after(IDLE_MS, () => {
      connection!.close();
      connection = undefined;
    });
  }
}

/** Lets the guard renew some locks until `askRenewals`. It cannot do that if it runs inside the holder. */
export function sendBlockage(blockage: Blockage, warn: Warn): void {
  sendOrder({ order: PLACEHOLDER, onEnd: ignore, warn });
  void (connection instanceof Channel && connection.send(blockage));
}

/** Also replaces a guard that has died, because a loop of blocking commands gets no event for that. */
export function askRenewals(): Renewal[] {
  const channel = connection instanceof Channel ? connection : undefined;
  const answer = channel?.ask();
  void (channel?.hasEnded && replace(channel.hasWorked));
  cancelOrder(PLACEHOLDER.id);
  return answer?.renewals ?? [];
}

/** The callback can call the program, which must not happen inside its `execSync`. */
function onReport(report: Report): void {
  const sent = orders.get(report.id);
  cancelOrder(report.id);
  queueMicrotask(() => sent?.onEnd(report));
}

function connect(mayLaunch: boolean): Connection {
  const { warn } = orders.values().next().value!;
  if (!readStatus(process.pid)) {
    const remedy = "with --permission, add --allow-fs-read=/proc";
    queueMicrotask(() => warn(`commands can outlive their lock, because /proc is not readable; ${remedy}`));
  }

  const isPossible = attempt(isPlainNode);
  const own = mayLaunch && isPossible ? launchProcess(onReport, (hasWorked) => own === connection && replace(hasWorked)) : undefined;
  if (!own && isPossible) {
    queueMicrotask(() => warn("the guard process has failed to start, so commands can outlive a crash of this process"));
  }

  return own ?? launchInside(onReport);
}

function replace(hasWorked: boolean): void {
  stopIdleTimer?.();
  connection = orders.size > 0 ? connect(hasWorked) : undefined;
  orders.forEach(({ order }) => connection!.send(order));
}
