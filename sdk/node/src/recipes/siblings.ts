import type { Child } from "./child.js";
import { countStarts } from "./children.js";
import type { Jobs } from "./jobs.js";

/** The commands that still run when the work has failed, as in the other branches of a `Promise.all`. They keep the lock. */
export class Siblings {
  /** After the failure of a command, the number of the next child. */
  #firstAfterFailure = 0;
  /** Set when the work has failed. */
  #kept: WeakSet<Child> | undefined;

  constructor(readonly jobs: Jobs) {}

  /** Called when a command has ended, or has failed to start. The success of a later one shows that the work has continued. */
  recordResult(isSuccess: boolean, childNumber = countStarts()): void {
    if (!isSuccess || childNumber >= this.#firstAfterFailure) {
      this.#firstAfterFailure = isSuccess ? 0 : countStarts();
    }
  }

  /** Called at a release that cannot see an exception. The failure of a command has probably caused one. */
  inferFailure(): void {
    void (this.#findCommands().some((child) => child.number < this.#firstAfterFailure) && this.keep());
  }

  /** Called when the work has failed. */
  keep(): void {
    this.#kept = new WeakSet();
    this.#findCommands().forEach((child) => this.#await(child));
  }

  /** A branch can start its next command. */
  keepLater(): void {
    void (this.#kept && this.#findCommands().forEach((child) => this.#kept!.has(child) || this.#await(child)));
  }

  /** Programs of release 0.3 have no function, and can start a server under a lock. */
  #findCommands(): Child[] {
    return this.jobs.runningCommands.filter((child) => this.jobs.hasFunction || child.isAwaited);
  }

  /** A possible service keeps the lock only for a while, and so does each command if the failure is only inferred. */
  #await(child: Child): void {
    const { jobs } = this;
    const isOver = () => !child.isRunningCommand || !child.isWorkOf(jobs);
    this.#kept!.add(child);
    const limitMs = child.mayBeService || !jobs.hasFunction ? jobs.context.stopTimeoutMs : undefined;
    jobs.addProcesses(child.name, jobs.pending.changed.until(isOver, undefined, limitMs));
  }
}
