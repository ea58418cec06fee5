import { setTimeout as sleep } from "node:timers/promises";
import { createMark, endDescendants, SEARCH_MS } from "./descendants.js";
import { awaitTable, type ProcessTable } from "./process-table.js";
import type { Process } from "./processes.js";

/** The variables of `lock.env`. A process that has them belongs to the lock, whatever has started it. */
export class Environment {
  readonly #mark = createMark();
  #ended = Promise.resolve();
  #isRepeating = false;

  get variables(): Record<string, string | undefined> {
    return { ...process.env, ...Object.fromEntries(this.#mark ? [this.#mark.split("=")] : []) };
  }

  findProcesses(table: ProcessTable): Process[] {
    return table.filter(({ marks }) => marks.includes(this.#mark!));
  }

  /** Calls take turns, because a second search would find the commands with which a process cleans up. */
  endProcesses(): Promise<void> {
    const find = async () => this.findProcesses(await awaitTable());
    return (this.#ended = this.#ended.then(() => endDescendants(find, () => "SIGTERM", SEARCH_MS)));
  }

  async endProcessesWhile(mayStart: () => boolean): Promise<void> {
    if (!this.#isRepeating) {
      this.#isRepeating = true;
      do {
        await this.endProcesses();
        await sleep(SEARCH_MS, undefined, { ref: false });
      } while (mayStart());

      this.#isRepeating = false;
    }
  }
}
