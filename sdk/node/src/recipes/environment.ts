// The variables of `lock.env`. The value of its mark is the path of a file that exists until the work must stop. Unlike a signal, that
// can be sent to a worker, and read without an event loop.
import { existsSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { isAbsolute, resolve } from "node:path";
import { isMainThread } from "node:worker_threads";
import { createMark, findNewMarks, isMark } from "../guard/marks.js";
import { attempt, type Process, readStatus, readUptime } from "../guard/processes.js";
import { readRecords, UNKNOWN, writeRecord } from "../guard/records.js";
import type { Deadline } from "./deadline.js";
import { type Instructions, Watch } from "./watch.js";

type Variables = Record<string, string | undefined>;

/** For workers. Returns whether the work of the lock that has given out this `env` must stop, like that lock's `isLost`. */
export function isLockLost(env: Variables): boolean {
  return Object.entries(env).some(([name, flag]) => isMark(name) && isLowered(flag));
}

/** Called when a worker starts a command. The id of a blocking one is unknown. */
export function recordCommand(variables: string[] | undefined, pid?: number): void {
  const isWorker = !isMainThread || process.connected;
  for (const flag of isWorker ? findNewMarks(variables).values().filter(isAbsolute) : []) {
    const command = pid ? readStatus(pid) : UNKNOWN;
    void (command && writeRecord(flag, command));
  }
}

/** A process that has these variables belongs to the lock, whatever has started it. */
export class Environment {
  readonly #mark = createMark();
  /** The dot hides it from `rm *`. */
  readonly #flag = [tmpdir(), "/dev/shm"].map((folder) => resolve(folder, `.${this.#mark}`)).find(tryCreate);
  readonly #watch = new Watch(() => this.#instruct());
  #isCutShort = false;
  #stoppedAt: number | undefined;
  #records: Process[] = [];
  #interruptions = 0;

  constructor(readonly deadline: Deadline) {
    this.#watch.setLocks([deadline]);
    if (!this.#flag) {
      deadline.position.context.warn(`workers cannot see the loss of a lock, because ${tmpdir()} is not writable; set TMPDIR`);
    }
  }

  get variables(): Variables {
    return { ...process.env, [this.#mark]: this.#flag ?? "1" };
  }

  /** Unless the work is cut short, its processes get some time. The end of a pipeline can still be writing. */
  stop(isCutShort: boolean): void {
    if (this.#stoppedAt === undefined) {
      this.#touchFlag();
      [this.#stoppedAt, this.#isCutShort, this.#records] = [readUptime(), isCutShort, readRecords(this.#flag)];
      attempt(() => this.#flag && rmSync(this.#flag));
      this.#watch.send();
    }
  }

  /** Ends its processes until the result is called. */
  interrupt(): () => void {
    const change = (step: number) => {
      this.#interruptions += step;
      this.#watch.send();
    };
    change(1);
    return () => change(-1);
  }

  untilEnded(): Promise<string[]> {
    return this.#watch.untilEnded();
  }

  /** Cleaners of temporary folders delete old files, and some delete all. */
  #touchFlag(): void {
    const [flag, { hasPassed, position }] = [this.#flag, this.deadline];
    if (flag && this.#stoppedAt === undefined && !hasPassed && !attempt(() => (utimesSync(flag, new Date(), new Date()), true))) {
      tryCreate(flag);
      queueMicrotask(() => position.context.warn(`${flag} was deleted, so workers may have taken ${position.ticket.key} for lost`));
    }
  }

  #instruct(): Instructions {
    this.#touchFlag();
    return {
      mark: this.#mark, isEnvironment: true, hasWorkers: isMainThread, flag: this.#flag, records: this.#records,
      isStopped: this.#isCutShort || this.#interruptions > 0, leftAt: this.#stoppedAt,
    };
  }
}

/** Returns whether the value of a mark names a file that is gone. */
export function isLowered(flag: string | undefined): boolean {
  return flag !== undefined && isAbsolute(flag) && !existsSync(flag);
}

function tryCreate(path: string): boolean {
  return attempt(() => (writeFileSync(path, "", { flag: "wx" }), true)) ?? false;
}
