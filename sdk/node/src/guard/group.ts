import type { Order } from "./order.js";
import { findStartedBy, isRunning, TICK_MS } from "./processes.js";
import type { Entry, Table } from "./table.js";

/** The processes of an order. */
export class Group {
  members = new Set<Entry>();
  readonly ended = new Set<string>();
  /** The searches in a row that have found nothing. */
  #misses = 0;
  #wasEnding = false;

  constructor(public order: Order) {}

  /** A process shows no environment while it loads a program, so one search without a result proves nothing. */
  get isOver(): boolean {
    return this.#misses >= 2;
  }

  /** Whether the next search is urgent. */
  get isEnding(): boolean {
    return this.#wasEnding || this.#misses > 0;
  }

  /** Returns the time at which its processes get SIGTERM, at the latest. */
  get dueAt(): number {
    const { endsWithHolder, stopAt, lostAt, killAt } = this.order;
    return endsWithHolder ? Infinity : Math.min(stopAt ?? Infinity, lostAt, killAt);
  }

  search(table: Table, time: number, isHolderDead: boolean): void {
    const { order } = this;
    const isLost = isHolderDead || time >= order.lostAt;
    const named = (order.processes ?? []).flatMap((one) => table.find(one) ?? []);
    named.forEach((entry) => (entry.isNamed = true));

    // A daemon leaves its parent and its session, and thus its command.
    const isNear = ({ session }: Entry) => order.isEnvironment || session === table.session || session === order.pid;
    const fromThread = order.thread ? findStartedBy(table.holder, order.thread) : [];
    const isNewAndUnmarked = (entry: Entry) => entry.marks.size === 0 && entry.startedAt >= order.since - 2 * TICK_MS;
    const isMember = (entry: Entry) =>
      (this.members.has(entry) && (this.#wasEnding || isNear(entry)))
      || (entry.marks.has(order.mark!) && isNear(entry))
      || entry.session === order.pid
      || (fromThread.includes(entry.pid) && isNewAndUnmarked(entry))
      || (order.hasWorkers && isHolderDead && entry.session === table.session && (entry.isFork || entry.isFromWorker))
      // It may have the mark. After a loss, stopping a stranger is the smaller harm.
      || (order.isEnvironment && isLost && entry.isFromWorker && entry.opaqueReads >= 2 && isNewAndUnmarked(entry));

    const members = new Set([...named, ...table.all.filter(isMember)]);
    members.forEach((entry) => table.findChildren(entry).forEach((child) => members.add(child)));
    this.members = new Set(members.values().filter(isRunning));
    this.#wasEnding = isHolderDead || time >= this.dueAt;
    this.#misses = members.size === 0 && (isHolderDead || order.isAwaited) ? this.#misses + 1 : 0;
  }
}
