import { Condition } from "../signals.js";
import type { Child } from "./child.js";

/** The jobs that a release still waits for. */
export class Pending {
  /** Notified when a job ends, or a child of the lock changes. */
  readonly changed = new Condition();
  readonly #jobs = new Set<{ name: string; child: Child | undefined }>();

  get isEmpty(): boolean {
    return this.#jobs.size === 0;
  }

  get hasOnlyTerminatedThreads(): boolean {
    return this.#jobs.values().every(({ child }) => child?.isTerminatedThread);
  }

  get names(): string {
    return [...new Set(this.#jobs.values().map((job) => job.name))].join(", ");
  }

  add(name: string, ended: Promise<unknown>, child?: Child): void {
    const job = { name, child };
    this.#jobs.add(job);
    void ended.finally(() => {
      this.#jobs.delete(job);
      this.changed.notify();
    });
  }
}
