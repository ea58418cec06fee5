import type { Child } from "./child.js";
import { countStarts } from "./children.js";
import type { Jobs } from "./jobs.js";

/** The commands that still run when the work fails or is cancelled, as in a `Promise.all`. They keep the lock. */
export class Siblings {
  /** After the failure of a command, the number of the next child. */
  #firstAfterFailure = 0;
  #isFailureInferred = false;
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
    this.#isFailureInferred = this.#findCommands().some((child) => child.number < this.#firstAfterFailure);
  }

  /** Called again after each wait, because a branch can start its next command. */
  keep(): void {
    const commands = this.#isFailureInferred || this.jobs.isUnfinished ? this.#findCommands() : [];
    commands.filter((child) => !this.#kept?.has(child)).forEach((child) => this.#await(child));
  }

  /** Programs of release 0.3 have no function, and can start a server under a lock. */
  #findCommands(): Child[] {
    return this.jobs.runningCommands.filter((child) => this.jobs.hasFunction || child.isAwaited);
  }

  /** A possible service keeps the lock only for a while, and so does each command if the failure is only inferred. */
  #await(child: Child): void {
    const { jobs } = this;
    const isOver = () => !child.isRunningCommand || !child.isWorkOf(jobs);
    (this.#kept ??= new WeakSet()).add(child);
    const limitMs = child.mayBeService || !jobs.hasFunction ? jobs.context.stopTimeoutMs : undefined;
    jobs.addProcesses(child.name, jobs.pending.changed.until(isOver, undefined, limitMs));
  }
}
