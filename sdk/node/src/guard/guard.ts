import { rmSync } from "node:fs";
import { clearTimeout, setImmediate, setTimeout } from "node:timers";
import { Group } from "./group.js";
import { updateHold } from "./holds.js";
import type { Hold, Report, Request } from "./order.js";
import { attempt, readUptime } from "./processes.js";
import type { Entry, Table } from "./table.js";

const WATCH_MS = 250;
const ENDING_MS = 20;

/** After a signal to the holder's process group, its commands get this time before SIGTERM. Some ignore SIGINT. */
const SPARED_MS = 10_000;

/** After the holder's end, it waits this long for processes that SIGKILL does not end, such as those of another user. */
const PATIENCE_MS = 1000;
const NAMES_MAX = 5;

/** Finds the processes of a holder's commands, and ends them in time. Nothing else sends them signals for the client. */
export class Guard {
  readonly #table: Table;
  readonly #groups = new Map<number, Group>();
  #timer: NodeJS.Timeout | undefined;
  #notBefore = 0;
  #onDone: (() => void) | undefined;

  constructor(table: Table, readonly report: (report: Report) => void) {
    this.#table = table;
  }

  receive(request: Request): void {
    if (typeof request === "number") {
      this.#groups.delete(request);
    } else {
      this.#groups.set(request.id, Object.assign(this.#groups.get(request.id) ?? new Group(request), { order: request }));
      this.#schedule(0);
    }
  }

  /** Called when the guard itself has renewed a lock, or has seen its removal. */
  update(news: Hold): void {
    this.#groups.forEach(({ order }) => (order.holds = order.holds.map((hold) => updateHold(hold, news))));
    this.#schedule(0);
  }

  /** Called when another program has signalled the holder's process group, or all processes of its service. */
  spare(isGroup: boolean): void {
    const time = this.#search();
    for (const entry of this.#findMembers().values().filter(({ group }) => !isGroup || group === this.#table.group)) {
      entry.sparedUntil = Math.max(entry.sparedUntil, time + SPARED_MS);
    }
  }

  /** Called at the end of the holder. Calls back when its commands have ended. */
  finish(onDone: () => void): void {
    this.#onDone = onDone;
    this.#step();
  }

  /** Searches take at most a fifth of the time. Orders that have arrived during a pause are read first. */
  #schedule(delayMs: number): void {
    clearTimeout(this.#timer);
    const pauseMs = Math.max(delayMs, this.#notBefore - readUptime());
    this.#timer = setTimeout(() => setImmediate(() => this.#step()), pauseMs).unref();
  }

  #step(): void {
    const began = performance.now();
    const time = this.#search();
    this.#signal(time);
    for (const { order, isOver, ended, lostAt, killAt } of this.#groups.values()) {
      if (order.flag && (this.#onDone || time >= lostAt)) {
        attempt(() => rmSync(order.flag!));
      }

      if (isOver || (this.#onDone && time >= killAt + PATIENCE_MS)) {
        this.#groups.delete(order.id);
        this.report({ id: order.id, ended: [...ended] });
      }
    }

    const delays = this.#groups.values().map((group) => (group.isEnding ? ENDING_MS : group.dueAt - time));
    this.#notBefore = readUptime() + Math.min(WATCH_MS, Math.max(ENDING_MS, 4 * (performance.now() - began)));
    void (this.#groups.size > 0 ? this.#schedule(delays.reduce((a, b) => Math.min(a, b), WATCH_MS)) : this.#onDone?.());
  }

  #search(): number {
    const time = readUptime();
    this.#table.refresh(this.#findMembers());
    this.#groups.forEach((group) => group.markRecorded(this.#table));
    for (const group of this.#groups.values()) {
      group.search(this.#table, time, this.#onDone !== undefined);
      const signalled = group.order.signalled && this.#table.find(group.order.signalled);
      if (signalled) {
        signalled.sparedUntil = Infinity;
      }
    }

    return time;
  }

  #signal(time: number): void {
    // What a process starts after its signal is its cleanup.
    const isSpared = (entry: Entry) => entry.sparedUntil > time;
    const isCleanup = (entry: Entry) => !entry.isNamed && this.#table.findAncestors(entry).some(isSpared);
    const due = new Map<Entry, NodeJS.Signals>();
    for (const group of this.#groups.values().filter(({ dueAt }) => this.#onDone || time >= dueAt)) {
      const isKilled = time >= group.killAt;
      for (const entry of group.members.values().filter((one) => isKilled || !(isSpared(one) || isCleanup(one)))) {
        due.set(entry, isKilled ? "SIGKILL" : due.get(entry) ?? "SIGTERM");
        void (group.ended.size < NAMES_MAX && group.ended.add(`${entry.name} (${entry.pid})`));
      }
    }

    // A script would run its next step if its command ended first.
    const depthOf = (entry: Entry) => this.#table.findAncestors(entry).length;
    for (const [entry, signal] of [...due].toSorted(([a], [b]) => depthOf(a) - depthOf(b))) {
      entry.sparedUntil = Infinity;
      attempt(() => process.kill(entry.pid, signal));
    }
  }

  #findMembers(): Set<Entry> {
    return new Set(this.#groups.values().flatMap((group) => group.members));
  }
}
