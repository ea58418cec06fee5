import { findNewMarks, isMark } from "./marks.js";
import {
  findProcessIds, findStartedBy, isExiting, type Process, readEnvironment, readStatus, readUptime, type Status,
} from "./processes.js";

/** A new process has its parent's environment until it has loaded its program. */
const YOUNG_MS = 2000;

/** After a longer pause between two searches, an id can belong to another process. */
const FRESH_MS = 1000;

export interface Entry extends Status {
  readonly marks: Set<string>;
  /**
   * The reads in a row in which its environment was secret, as that of sudo, or mostly gone, as after `env -i` or a new process title.
   * One proves nothing, because a process shows no environment while it loads a program.
   */
  opaqueReads: number;
  /** Whether it is a child of the holder with a channel for messages. */
  isFork?: boolean;
  /** Whether a worker thread or a fork has started it. */
  isFromWorker?: boolean;
  /** Whether an order names it. Then it is no cleanup. */
  isNamed?: boolean;
  /** It has had a signal, and gets no SIGTERM before this time. A second one would interrupt its cleanup. */
  sparedUntil: number;
}

/** The processes of the machine. It remembers what a process hides later, such as its parent. */
export class Table {
  readonly session: number | undefined;
  readonly group: number | undefined;
  /** The variables that the guard has inherited from the holder. */
  readonly #names = new Set(Object.keys(process.env).filter((name) => !isMark(name) && !name.startsWith("NODE_")));
  #entries = new Map<number, Entry>();
  #refreshedAt = 0;
  #fromMain = new Set<number>();
  #children = new Map<number, Entry[]>();

  /** @param status The holder's own, because it can die before its guard has started. */
  constructor(readonly holder: number, status = readStatus(holder)) {
    ({ session: this.session, group: this.group } = status ?? {});
  }

  get all(): IteratorObject<Entry> {
    return this.#entries.values();
  }

  /** Reads only the young and the watched processes again, because a machine can have thousands. */
  refresh(watched: Set<Entry>): void {
    const [time, pids] = [readUptime(), findProcessIds()];
    this.#fromMain = new Set(findStartedBy(this.holder, this.holder));
    const isAlive = !isExiting(this.holder);
    const isFresh = time - this.#refreshedAt <= FRESH_MS;
    this.#refreshedAt = time;
    const entries = pids.flatMap((pid) => {
      const known = this.#entries.get(pid);
      return (known && isFresh && !watched.has(known) && isSettled(known, time) ? known : this.#read(pid, time)) ?? [];
    });
    const previous = this.#entries;
    this.#entries = new Map(entries.map((entry) => [entry.pid, entry]));
    this.#children = Map.groupBy(entries, (entry) => entry.parent);
    for (const entry of entries.filter((one) => previous.get(one.pid) !== one)) {
      entry.isFromWorker = entry.parent === this.holder ? isAlive && !this.#fromMain.has(entry.pid) : this.findParent(entry)?.isFork;
    }
  }

  /** Called for a process that has ended. As a zombie, it can keep its id for ever. */
  forget(entry: Entry): void {
    this.#entries.delete(entry.pid);
  }

  find({ pid, startedAt }: Process): Entry | undefined {
    const entry = this.#entries.get(pid);
    return entry?.startedAt === startedAt ? entry : undefined;
  }

  /** Returns whether the worker that has started it is dead. The main thread inherits the children of a thread. */
  hasLostWorker(entry: Entry): boolean {
    const isOrphan = entry.parent === this.holder ? this.#fromMain.has(entry.pid) : !this.findParent(entry)?.isFork;
    return isOrphan && entry.session === this.session;
  }

  /** Returns the ids of the processes that a thread of the holder has started. */
  findStartedBy(thread: number): number[] {
    const pids = findStartedBy(this.holder, thread);
    return isExiting(this.holder) ? [] : pids;
  }

  findChildren(parent: Entry): Entry[] {
    return (this.#children.get(parent.pid) ?? []).filter((child) => child.startedAt >= parent.startedAt);
  }

  findParent(child: Entry): Entry | undefined {
    const parent = this.#entries.get(child.parent);
    return parent && parent.startedAt <= child.startedAt ? parent : undefined;
  }

  findAncestors(entry: Entry): Entry[] {
    const parent = this.findParent(entry);
    return parent ? [parent, ...this.findAncestors(parent)] : [];
  }

  #read(pid: number, time: number): Entry | undefined {
    const status = readStatus(pid);
    if (!status || pid === process.pid || pid === this.holder) {
      return undefined;
    }

    const known = this.find(status);
    const entry: Entry = Object.assign(known ?? { marks: new Set<string>(), opaqueReads: 0, sparedUntil: 0 }, status);
    if (!known || !isSettled(entry, time)) {
      const variables = readEnvironment(pid);
      findNewMarks(variables).keys().forEach((mark) => entry.marks.add(mark));
      const inherited = (variables ?? []).filter((one) => this.#names.has(one.split("=", 1)[0]!));
      entry.opaqueReads = inherited.length < this.#names.size / 2 ? entry.opaqueReads + 1 : 0;
      entry.isFork ||= entry.parent === this.holder && variables?.some((one) => one.startsWith("NODE_CHANNEL_FD="));
    }

    return entry;
  }
}

function isSettled({ startedAt, opaqueReads }: Entry, time: number): boolean {
  return time - startedAt > YOUNG_MS && opaqueReads !== 1;
}
