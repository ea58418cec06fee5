import { ChildProcess } from "node:child_process";
import { isMainThread, type Worker } from "node:worker_threads";
import { findDescendants, type Process, readStatus, readUptime } from "../guard/processes.js";
import { after } from "../time.js";
import type { Jobs } from "./jobs.js";
import { findThreadCommands, mainProcesses, recordMainProcesses, THREAD_END_MS } from "./thread-commands.js";
import { type Instructions, Watch } from "./watch.js";

/** Other signals, such as SIGHUP, need not end a process. */
const END_SIGNALS = /^(SIGTERM|SIGKILL|SIGINT|SIGQUIT|15|9|2|3)$/i;

/** Why a child belongs to a lock: the program has said so, or it has started in the lock's flow, before or after a loss. */
type Role = "declared" | "work" | "cleanup";

/** What is known about a child whose start was observed. */
export interface Start {
  /** The signals in its options. */
  signals?: AbortSignal[];
  mark?: string;
  /** The id that Linux has given to a worker thread. */
  thread?: number;
}

/** A process or worker thread. If it is cut short, it keeps its locks until it has ended, and all the processes that it has started. */
export class Child {
  readonly #owners = new Map<Jobs, Role>();
  readonly #watch = new Watch(() => this.#instruct());
  readonly #descendants: Process[] = [];
  readonly #isWorker: boolean;
  #own: Process | undefined;
  #exited = Promise.resolve();
  #ended: Promise<void> | undefined;
  #isCutShort = false;
  #isSignalled = false;
  #isKilled = false;
  /** Whether only the child itself has had a signal, and not its descendants. */
  #isSignalledAlone = false;
  #stopAt: number | undefined;

  /** @param number The count of earlier starts. */
  constructor(readonly handle: ChildProcess | Worker, readonly number: number, readonly start: Start = {}) {
    this.#isWorker = !(handle instanceof ChildProcess) || handle.connected;
  }

  get name(): string {
    return this.handle instanceof ChildProcess ? `the process ${this.handle.spawnfile} (${this.handle.pid})` : "a worker thread";
  }

  /** A failed spawn has no id, and no event `exit`. */
  get hasExited(): boolean {
    const { handle } = this;
    return handle instanceof ChildProcess ? !handle.pid || (handle.exitCode ?? handle.signalCode) !== null : handle.threadId === -1;
  }

  /** Whether it is a process that the program waits for. Helpers and the workers of pools can be idle. */
  get isCommand(): boolean {
    const native = Reflect.get(this.handle, "_handle") as { hasRef?(): boolean } | undefined;
    return !this.#isWorker && native?.hasRef?.() !== false;
  }

  get isTerminatedThread(): boolean {
    return !(this.handle instanceof ChildProcess) && this.#isSignalled;
  }

  get #pid(): number | undefined {
    return this.handle instanceof ChildProcess ? this.handle.pid : undefined;
  }

  /** Returns whether it must not outlive a lock. */
  isWorkOf(jobs: Jobs): boolean {
    const role = this.#owners.get(jobs);
    return role === "declared" || (role === "work" && this.isCommand);
  }

  addOwner(jobs: Jobs, isDeclared: boolean): void {
    this.#owners.set(jobs, isDeclared ? "declared" : this.#owners.get(jobs) ?? (jobs.acceptsWork ? "work" : "cleanup"));
    this.update();
  }

  removeOwner(jobs: Jobs): void {
    this.#owners.delete(jobs);
    this.update();
  }

  /** Tells the guard about a change. */
  update(): void {
    this.#watch.setLocks([...this.#owners].filter(([, role]) => role !== "cleanup").map(([jobs]) => jobs.deadline));
  }

  /** Called once, after its start. Its locks know of its exit before the program does. */
  followExit(onExit: () => void): void {
    const [{ handle }, pid] = [this, this.#pid];
    if (this.hasExited) {
      onExit();
      return;
    }

    void (pid && mainProcesses.add(pid));
    this.#exited = new Promise((resolve) => handle.prependOnceListener("exit", (code) => {
      // The workers of a pool also exit with 0 in the middle of a task, and so do scripts that the guard has stopped.
      const isLost = this.#owners.keys().some((jobs) => jobs.deadline.hasPassed && this.isWorkOf(jobs));
      void ((code === 0 && !this.#isWorker && !isLost) || this.cutShort());
      void (pid ? mainProcesses.delete(pid) : after(THREAD_END_MS, recordMainProcesses));
      this.#owners.keys().forEach((jobs) => jobs.disown(this));
      onExit();
      resolve();
    }));
  }

  isEndedBy(signal: string | number): boolean {
    return signal !== 0 && (END_SIGNALS.test(`${signal}`) || (this.start.signals ?? []).some((one) => one.aborted));
  }

  /** Observes a signal that the program sends. */
  kill<T>(signal: string | number, send: () => T): T {
    // If it has just died, as when a service manager stops the whole group, its descendants have their signal.
    this.#isSignalledAlone ||= signal !== 0 && !this.hasExited && readStatus(this.#pid!) !== undefined;
    const isEnded = !this.hasExited && this.isEndedBy(signal);
    void (isEnded && this.#findDescendants());
    const result = send();
    this.#isSignalled ||= isEnded;
    this.#isKilled ||= /^(SIGKILL|9)$/i.test(`${signal}`);
    void (isEnded ? this.cutShort() : this.update());
    return result;
  }

  terminate(): void {
    this.#stopAt = 0;
    this.cutShort();
  }

  /** Called when it is told to end, or has failed. It makes its locks wait. */
  cutShort(): void {
    void (this.#isSignalled || this.#findDescendants());
    this.#isCutShort = true;
    this.#owners.keys().forEach((jobs) => jobs.keep(this));
    this.update();
  }

  untilEnded(): Promise<void> {
    return (this.#ended ??= this.#exited.then(() => (this.#isCutShort ? this.#endDescendants() : undefined)));
  }

  /** This also finds the processes without its mark, which is impossible after its exit. */
  #findDescendants(): void {
    if (this.#pid && this.#owners.size > 0 && !this.hasExited) {
      this.#descendants.push(...findDescendants(this.#pid));
    }
  }

  /** It can stop its descendants in its own way, so they get their signal only after its exit. */
  async #endDescendants(): Promise<void> {
    const owners = [...this.#owners.keys()];
    if (!this.#pid) {
      this.#descendants.push(...await findThreadCommands(readUptime() - Math.max(...owners.map((jobs) => jobs.ageMs))));
    }

    // After any other end than a kill through its object, they can be cleaning up already.
    const patienceMs = Math.min(...owners.map((jobs) => jobs.context.stopTimeoutMs));
    this.#stopAt ??= !this.#pid || this.#isSignalledAlone ? 0 : readUptime() + Math.min(patienceMs, Number.MAX_SAFE_INTEGER);
    await this.#watch.untilEnded();
  }

  #instruct(): Instructions | undefined {
    const [pid, hasWorkers] = [this.#pid, this.#isWorker && isMainThread];
    if (!this.#owners.keys().some((jobs) => this.isWorkOf(jobs))) {
      // It can be the worker of a pool that also serves others.
      return hasWorkers ? { hasWorkers } : undefined;
    }

    const own = pid && !this.hasExited ? (this.#own ??= readStatus(pid)) : undefined;
    return {
      processes: [...(own ? [own] : []), ...this.#descendants], pid, mark: this.start.mark, hasWorkers,
      thread: this.hasExited ? undefined : this.start.thread, signalled: this.#isSignalled ? own : undefined,
      stopAt: this.#stopAt, isKilled: this.#isKilled && this.hasExited,
    };
  }
}
