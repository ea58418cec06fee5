import { ChildProcess } from "node:child_process";
import { addAbortListener } from "node:events";
import type { Worker } from "node:worker_threads";
import { findDescendants, type Process, readStatus, readUptime } from "../guard/processes.js";
import { after } from "../time.js";
import { held } from "./held.js";
import type { Jobs } from "./jobs.js";
import { recordFailure } from "./refusal.js";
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
  isDetached?: boolean;
  /** Whether it does one job, even if it has a channel for messages. */
  isScript?: boolean;
  /** The id that Linux has given to a worker thread. */
  thread?: number;
}

/** A process or worker thread. If it is cut short, it keeps its locks until it has ended, and all the processes that it has started. */
export class Child {
  readonly #owners = new Map<Jobs, Role>();
  readonly #watch = new Watch(() => this.#instruct());
  readonly #descendants: Process[] = [];
  readonly #isFork: boolean;
  /** Whether it gets tasks, as the worker of a pool does. A fork that never gets a message is a script. */
  #isWorker: boolean;
  #own: Process | undefined;
  #exited = Promise.resolve();
  /** Resolves when its descendants have ended too, or its locks. */
  #gone = Promise.resolve();
  #isGone = false;
  #hasOutput = true;
  /** The state of its reference, which Node forgets at its exit. */
  #wasReferenced = true;
  #isCutShort = false;
  #isSignalled = false;
  #isKilled = false;
  /** Whether only the child itself has had a signal, and not its descendants. */
  #isSignalledAlone = false;
  #leftAt: number | undefined;

  /** @param number The count of earlier starts, or -1 if its start was not observed. */
  constructor(readonly handle: ChildProcess | Worker, readonly number: number, readonly start: Start = {}) {
    this.#isFork = handle instanceof ChildProcess && handle.connected && !start.isScript;
    this.#isWorker = !(handle instanceof ChildProcess) || (this.#isFork && number < 0);
    if (handle instanceof ChildProcess && this.#isFork) {
      handle.send = new Proxy(handle.send, { apply: (send, self, values) => ((this.#isWorker = true), Reflect.apply(send, self, values)) });
    }
  }

  get name(): string {
    return this.handle instanceof ChildProcess ? `the process ${this.handle.spawnfile} (${this.handle.pid})` : "a worker thread";
  }

  /** A failed spawn has no id, and no event `exit`. */
  get hasExited(): boolean {
    const { handle } = this;
    return handle instanceof ChildProcess ? !handle.pid || (handle.exitCode ?? handle.signalCode) !== null : handle.threadId === -1;
  }

  get isGone(): boolean {
    return this.#isGone;
  }

  /** Whether it can be meant to outlast the work, as a browser or the idle worker of a pool. A pool listens for messages. */
  get mayBeService(): boolean {
    return (this.#isFork && (this.#isWorker || this.handle.listenerCount("message") > 0)) || this.start.isDetached === true;
  }

  /** Whether it is a process that the program waits for, or for whose output. */
  get isRunningCommand(): boolean {
    return this.#pid !== undefined && this.#isReferenced && (!this.hasExited || this.#hasOutput);
  }

  /** Whether the program listens for its end. The other two listeners are those of `followExit`. */
  get isAwaited(): boolean {
    return this.handle.listenerCount("exit") + this.handle.listenerCount("close") > (this.hasExited ? 1 : 2);
  }

  get isWorker(): boolean {
    return this.#isWorker;
  }

  get isTerminatedThread(): boolean {
    return !(this.handle instanceof ChildProcess) && this.#isSignalled;
  }

  get #pid(): number | undefined {
    return this.handle instanceof ChildProcess ? this.handle.pid : undefined;
  }

  get #isReferenced(): boolean {
    const native = Reflect.get(this.handle, "_handle") as { hasRef?(): boolean } | undefined;
    return (this.#wasReferenced = this.hasExited ? this.#wasReferenced : native?.hasRef?.() !== false);
  }

  /** Returns whether it must not outlive a lock. */
  isWorkOf(jobs: Jobs): boolean {
    const role = this.#owners.get(jobs);
    return role === "declared" || (role === "work" && this.#pid !== undefined && this.#isReferenced);
  }

  /** Returns whether it has only started in a lock's flow. */
  isInferredIn(jobs: Jobs): boolean {
    return this.#owners.get(jobs) === "work";
  }

  addOwner(jobs: Jobs, isDeclared: boolean): void {
    this.#owners.set(jobs, isDeclared ? "declared" : this.#owners.get(jobs) ?? (jobs.acceptsWork ? "work" : "cleanup"));
    this.update();
  }

  /** Called when a lock is lost. Returns a warning if it has only started in that lock's flow. */
  lose(jobs: Jobs): string | undefined {
    const isInferred = this.isInferredIn(jobs);
    if (!this.isWorkOf(jobs) || this.hasExited) {
      return undefined;
    }

    // After a removal, other locks are still held, and a pool's worker can also serve them.
    if (isInferred && this.#isWorker && jobs.deadline.position.isRemoved && held.size > 0) {
      jobs.disown(this);
      return `${this.name} continues without ${jobs.key}, because it can be the worker of a pool; if it is a job, pass it to track`;
    }

    this.cutShort();
    return isInferred ? `${this.name} is ended, because it has started under ${jobs.key}, which is lost` : undefined;
  }

  removeOwner(jobs: Jobs): void {
    this.#owners.delete(jobs);
    this.update();
  }

  /** Reports a change to the guard and to its locks. */
  update(): void {
    const owners = [...this.#owners.keys()].filter((jobs) => !this.#isGone && this.#owners.get(jobs) !== "cleanup");
    this.#watch.setLocks(owners.map((jobs) => jobs.deadline));
    owners.forEach((jobs) => jobs.notify());
  }

  /** Called once, after its start. Its locks know of its exit before the program does. */
  followExit(onExit: () => void): void {
    const [{ handle }, pid] = [this, this.#pid];
    if (this.hasExited) {
      this.#isGone = true;
      onExit();
      return;
    }

    void (pid && mainProcesses.add(pid));

    // A library can stop it with a message instead of a signal, as execa's `gracefulCancel` does.
    const subscriptions = (this.start.signals ?? []).map((signal) => addAbortListener(signal, () => this.hasExited || this.cutShort()));
    handle.prependOnceListener("close", () => {
      this.#hasOutput = false;
      this.update();
    });
    this.#exited = new Promise((resolve) => handle.prependOnceListener("exit", (code) => {
      subscriptions.forEach((subscription) => subscription[Symbol.dispose]());
      for (const jobs of this.#owners.keys().filter((one) => this.isWorkOf(one))) {
        jobs.siblings.recordResult(code === 0, this.number);
        void (code === 0 || recordFailure(jobs, (handle as Partial<ChildProcess>).spawnargs));
      }

      // The workers of a pool also exit with 0 in the middle of a task. A script of release 0.3 can start a service, and then fail.
      const isFailure = code !== 0 && (code === null || this.#owners.keys().some((jobs) => jobs.hasFunction || jobs.isKept(this)));
      void ((isFailure || this.#isWorker) && this.cutShort());
      void (pid ? mainProcesses.delete(pid) : after(THREAD_END_MS, recordMainProcesses));
      this.#gone = this.#followDescendants();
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
    // A pool also terminates its idle threads.
    const isMeant = () => (this.#pid ? readStatus(this.#pid) !== undefined : this.#owners.values().some((role) => role === "declared"));
    this.#isSignalledAlone ||= signal !== 0 && !this.hasExited && isMeant();
    const isEnded = !this.hasExited && this.isEndedBy(signal);
    void (isEnded && this.#findDescendants());
    const result = send();
    this.#isSignalled ||= isEnded;
    this.#isKilled ||= /^(SIGKILL|9)$/i.test(`${signal}`);
    void (isEnded ? this.cutShort() : this.update());
    return result;
  }

  /** Called when it is told to end, or has failed. It makes its locks wait. */
  cutShort(): void {
    void (this.#isSignalled || this.#findDescendants());
    this.#isCutShort = true;
    this.#owners.keys().forEach((jobs) => jobs.keep(this));
    this.update();
  }

  untilEnded(): Promise<void> {
    const retaining = () => this.#owners.keys().next().value?.context.retaining(this.#gone);
    return this.#exited.then(() => (this.#isCutShort ? retaining() : undefined));
  }

  /** This also finds the processes without its mark, which is impossible after its exit. */
  #findDescendants(): void {
    if (this.#pid && this.#owners.size > 0 && !this.hasExited) {
      this.#descendants.push(...findDescendants(this.#pid));
    }
  }

  /** It can stop its descendants in its own way, so they get a signal only now. Those of a successful command get one at a loss. */
  async #followDescendants(): Promise<void> {
    const owners = [...this.#owners.keys()];
    if (!this.#pid && owners.length > 0) {
      this.#descendants.push(...await findThreadCommands(readUptime() - Math.max(...owners.map((jobs) => jobs.ageMs))));
    }

    this.#leftAt = this.#isCutShort ? readUptime() : undefined;
    this.update();
    await this.#watch.untilEnded();
    this.#isGone = true;
    this.#owners.keys().forEach((jobs) => jobs.disown(this));
  }

  #instruct(): Instructions | undefined {
    const pid = this.#pid;
    const endsWithHolder = !this.#owners.keys().some((jobs) => this.isWorkOf(jobs));
    if (this.#isGone || (endsWithHolder && (this.hasExited || !this.#isReferenced))) {
      return undefined;
    }

    const own = pid && !this.hasExited ? (this.#own ??= readStatus(pid)) : undefined;
    return {
      processes: [...(own ? [own] : []), ...this.#descendants], pid, mark: this.start.mark, endsWithHolder,
      thread: this.hasExited ? undefined : this.start.thread, signalled: this.#isSignalled ? own : undefined,
      leftAt: this.#leftAt, isStopped: this.#isSignalledAlone && this.#leftAt !== undefined,
      isKilled: this.#isKilled && this.hasExited,
    };
  }
}
