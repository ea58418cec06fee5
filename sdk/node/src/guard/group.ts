import { findTimes } from "./holds.js";
import type { Order } from "./order.js";
import { isRunning, TICK_MS } from "./processes.js";
import { readRecords, UNKNOWN } from "./records.js";
import type { Entry, Table } from "./table.js";

/** The processes of an order. */
export class Group {
  members = new Set<Entry>();
  readonly ended = new Set<string>();
  /** The searches in a row that have found nothing. */
  #misses = 0;
  /** Whether its workers have recorded all their commands. Without a record, that is unknown. */
  #isRecorded: boolean | undefined;
  #wasDue = false;

  constructor(public order: Order) {}

  /** A process shows no environment while it loads a program, so one search without a result proves nothing. */
  get isOver(): boolean {
    return this.#misses >= 2;
  }

  /** Whether the next search is urgent. */
  get isEnding(): boolean {
    return this.#wasDue || this.#misses > 0;
  }

  /** Returns the time at which its processes get SIGTERM, at the latest. */
  get dueAt(): number {
    const { endsWithHolder, stopAt } = this.order;
    return endsWithHolder ? Infinity : Math.min(stopAt ?? Infinity, this.lostAt, this.killAt);
  }

  get lostAt(): number {
    return findTimes(this.order.holds).lostAt;
  }

  get killAt(): number {
    return this.order.isKilled ? 0 : findTimes(this.order.holds).killAt;
  }

  /** Gives its mark to the commands that workers have recorded. This precedes the searches of all groups. */
  markRecorded(table: Table): void {
    const { flag, records = [], mark } = this.order;
    for (const record of [...readRecords(flag), ...records]) {
      this.#isRecorded = (this.#isRecorded ?? true) && record.pid !== UNKNOWN.pid;
      table.find(record)?.marks.add(mark!);
    }
  }

  search(table: Table, time: number, isHolderDead: boolean): void {
    const { order } = this;
    const [isLost, isDue] = [isHolderDead || time >= this.lostAt, isHolderDead || time >= this.dueAt];
    const named = (order.processes ?? []).flatMap((one) => table.find(one) ?? []);
    named.forEach((entry) => (entry.isNamed = true));

    // A daemon leaves its parent and its session. It stays if its command has succeeded, or may outlast its lock.
    const sparesDaemons = order.endsWithHolder || (order.isAwaited && order.stopAt === undefined && !order.isEnvironment);
    const isDaemon = ({ session }: Entry) => session !== table.session && session !== order.pid;
    const fromThread = order.thread ? table.findStartedBy(order.thread) : [];
    const isNewAndUnmarked = (entry: Entry) => entry.marks.size === 0 && entry.startedAt >= order.since - 2 * TICK_MS;

    // It may have the mark. Stopping a stranger is the smaller harm after a loss, and none after the death of its worker.
    const isSuspect = (entry: Entry) =>
      entry.isFromWorker && entry.opaqueReads >= 2 && isNewAndUnmarked(entry)
      && (isLost || (order.stopAt !== undefined && table.hasLostWorker(entry)));
    const isMember = (entry: Entry) =>
      (this.members.has(entry) && this.#wasDue)
      || ((this.members.has(entry) || entry.marks.has(order.mark!)) && !(sparesDaemons && isDaemon(entry)))
      || entry.session === order.pid
      || (fromThread.includes(entry.pid) && isNewAndUnmarked(entry))
      || (order.hasWorkers && isHolderDead && entry.session === table.session && (entry.isFork || entry.isFromWorker))
      || (order.isEnvironment && !this.#isRecorded && isSuspect(entry));

    const members = new Set([...named, ...table.all.filter(isMember)]);
    members.forEach((entry) => table.findChildren(entry).forEach((child) => members.add(child)));
    this.members = new Set(members.values().filter(isRunning));
    members.difference(this.members).forEach((entry) => table.forget(entry));
    this.#wasDue = isDue;
    this.#misses = members.size === 0 && (isHolderDead || order.isAwaited) ? this.#misses + 1 : 0;
  }
}
