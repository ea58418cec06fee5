import { ChildProcess } from "node:child_process";
import { setImmediate } from "node:timers/promises";
import type { Worker } from "node:worker_threads";
import { after, now } from "../time.js";
import { endDescendants, findDescendants, findOrphans } from "./descendants.js";
import type { Jobs } from "./jobs.js";
import { awaitTable, type ProcessTable } from "./process-table.js";
import { identify, isRunning, type Process, readSession } from "./processes.js";
import { endThreadCommands, mainProcesses, recordMainProcesses, THREAD_END_MS } from "./thread-commands.js";

/** Other signals, such as SIGHUP, need not end a process. */
const END_SIGNALS = /^(SIGTERM|SIGKILL|SIGINT|SIGQUIT|15|9|2|3)$/i;

/** A process or worker thread. If it is cut short, it keeps its locks until it has ended, and all the processes that it has started. */
export class Child {
  readonly owners = new Set<Jobs>();
  readonly #descendants: Process[] = [];
  #exited = Promise.resolve();
  #ended: Promise<void> | undefined;
  #isCutShort = false;
  #isKilled = false;
  /** The signal that its descendants have missed. */
  #signal: NodeJS.Signals | undefined;

  /**
   * @param number The count of earlier starts.
   * @param signals The signals in its options.
   * @param mark The variable in its environment.
   */
  constructor(
    readonly handle: ChildProcess | Worker, readonly number: number, readonly signals: AbortSignal[] = [], readonly mark?: string,
  ) {}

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
    return this.handle instanceof ChildProcess && !this.handle.connected && native?.hasRef?.() !== false;
  }

  get isTerminatedThread(): boolean {
    return !(this.handle instanceof ChildProcess) && this.#isKilled;
  }

  /** Returns the processes that would continue the work after an exit. An untracked one can be meant to stay, if it is detached. */
  findSurvivors(getTable: () => ProcessTable, isJob: boolean): Process[] {
    const pid = this.handle instanceof ChildProcess ? this.handle.pid : undefined;
    if (!pid || (!isJob && (!this.isCommand || readSession(pid) === pid))) {
      return [];
    }

    if (this.hasExited) {
      return this.#isCutShort ? this.#findLeftovers(getTable(), pid) : [];
    }

    // One that was killed can be cleaning up.
    const all = [identify(pid), ...findDescendants(pid), ...this.#findLeftovers(getTable(), pid)];
    return all.filter((one) => !this.#isKilled || one.pid !== pid);
  }

  /** Called once, after its start. Its locks know of its exit before the program does. */
  followExit(onExit: () => void): void {
    const { handle } = this;
    const leave = () => {
      this.owners.forEach((jobs) => jobs.disown(this));
      onExit();
    };
    if (this.hasExited) {
      leave();
      return;
    }

    const isProcess = handle instanceof ChildProcess;
    const isWorker = !isProcess || handle.connected;
    void (isProcess && mainProcesses.add(handle.pid!));
    this.#exited = new Promise((resolve) => handle.prependOnceListener("exit", (code) => {
      // The workers of a pool also exit with 0 in the middle of a task.
      void ((code === 0 && !isWorker) || this.cutShort());
      void (isProcess ? mainProcesses.delete(handle.pid!) : after(THREAD_END_MS, recordMainProcesses));
      leave();
      resolve();
    }));
  }

  isEndedBy(signal: string | number): boolean {
    return signal !== 0 && (END_SIGNALS.test(`${signal}`) || this.signals.some((one) => one.aborted));
  }

  beforeKill(signal: string | number): void {
    const { handle } = this;
    if (/^(SIGKILL|9)$/i.test(`${signal}`)) {
      this.#signal = "SIGKILL";
    } else if (signal !== 0 && handle instanceof ChildProcess && !this.hasExited && isRunning(identify(handle.pid!))) {
      // If it has just died, as when a service manager stops the whole group, its descendants have their signal.
      this.#signal ??= "SIGTERM";
    }

    if (!this.hasExited && this.isEndedBy(signal)) {
      this.#isKilled = true;
      this.cutShort();
      this.checkLoss();
    }
  }

  /** A killed shell can wait for its command before it runs its trap. After a loss, there is no time for that. */
  checkLoss(): void {
    if (this.#isKilled && !this.hasExited && [...this.owners].some((jobs) => jobs.isLost)) {
      // Its own signal comes first, so that it starts no further command.
      void setImmediate([...this.#descendants]).then((known) => endDescendants(async () => known, () => "SIGTERM"));
    }
  }

  /** Called when it is told to end, or has failed. It makes its locks wait. */
  cutShort(): void {
    this.#isCutShort = true;
    if (this.handle instanceof ChildProcess && this.owners.size > 0 && !this.hasExited) {
      // This also finds the processes without its mark, which is impossible after its exit.
      this.#descendants.push(...findDescendants(this.handle.pid!));
    }

    this.owners.forEach((jobs) => jobs.keep(this));
  }

  /** Waits for its exit. It can stop its descendants in its own way, so they get their signal only then, or at a loss. */
  untilEnded(): Promise<void> {
    return (this.#ended ??= this.#exited.then(() => (this.#isCutShort ? this.#endDescendants() : undefined)));
  }

  #findLeftovers(table: ProcessTable, pid: number): Process[] {
    return [...this.#descendants, ...findOrphans(table, pid, this.mark)];
  }

  async #endDescendants(): Promise<void> {
    const [{ handle }, owners, exitedAt] = [this, [...this.owners], now()];
    if (!(handle instanceof ChildProcess)) {
      await Promise.all(owners.map((jobs) => endThreadCommands(jobs.since)));
      return;
    }

    // After any other end than a kill through its object, they can be cleaning up already.
    const isDue = ({ isLost, context }: Jobs) => isLost || now() - exitedAt >= context.stopTimeoutMs;
    await endDescendants(
      async () => this.#findLeftovers(await awaitTable(), handle.pid!), () => this.#signal ?? (owners.some(isDue) ? "SIGTERM" : undefined));
  }
}
