import type { Order } from "../guard/order.js";
import { cancelOrder, sendOrder } from "../guard/orders.js";
import { readUptime } from "../guard/processes.js";
import type { Deadline } from "./deadline.js";

export type Instructions = Omit<Order, "id" | "since" | "lostAt" | "killAt" | "isAwaited"> & { isKilled?: boolean };

let count = 0;

/** Processes that the guard watches for some locks. They must end before the first of those can expire. */
export class Watch {
  readonly since = readUptime();
  readonly #id = ++count;
  #deadlines: Deadline[] = [];
  #ended: PromiseWithResolvers<string[]> | undefined;

  /** @param instruct Returns nothing while the processes may outlive the locks. */
  constructor(readonly instruct: () => Instructions | undefined) {}

  /** Whether only descendants are left. */
  get isAwaited(): boolean {
    return this.#ended !== undefined;
  }

  removeLock(deadline: Deadline): void {
    this.setLocks(this.#deadlines.filter((one) => one !== deadline));
  }

  setLocks(deadlines: Deadline[]): void {
    this.#deadlines.filter((deadline) => !deadlines.includes(deadline)).forEach((deadline) => deadline.set(this, false));
    deadlines.forEach((deadline) => deadline.set(this, true));
    this.#deadlines = deadlines;
    this.send();
  }

  send(): void {
    const instructions = process.platform === "linux" && this.#deadlines.length > 0 ? this.instruct() : undefined;
    if (!instructions) {
      cancelOrder(this.#id);
      this.#ended?.resolve([]);
      return;
    }

    this.#deadlines.forEach((deadline) => (deadline.wasWatched ||= !instructions.endsWithHolder));
    const times = this.#deadlines.map((deadline) => deadline.read());
    const [lostAt, killAt] = [Math.min(...times.map((time) => time.lostAt)), Math.min(...times.map((time) => time.killAt))];
    const { isKilled, ...rest } = instructions;
    sendOrder({
      order: { ...rest, id: this.#id, since: this.since, lostAt, killAt: isKilled ? 0 : killAt, isAwaited: this.isAwaited },
      onEnd: ({ ended }) => this.#ended?.resolve(ended),
      warn: this.#deadlines[0]!.position.context.warn,
    });
  }

  /** Waits until no process is left, and ends the watch. Returns the names of some that the guard has ended. */
  async untilEnded(): Promise<string[]> {
    const { promise } = (this.#ended ??= Promise.withResolvers());
    this.send();
    const ended = await promise;
    this.setLocks([]);
    return ended;
  }
}
