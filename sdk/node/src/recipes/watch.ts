import type { Order } from "../guard/order.js";
import { cancelOrder, sendOrder } from "../guard/orders.js";
import { readUptime } from "../guard/processes.js";
import type { Deadline } from "./deadline.js";

export interface Instructions extends Omit<Order, "id" | "since" | "stopAt" | "holds" | "isAwaited"> {
  /** Whether its processes get SIGTERM now. */
  isStopped?: boolean;
  /** The uptime at which their command has failed, or their work has ended. They get SIGTERM some time later. */
  leftAt?: number;
}

let count = 0;

/** Processes that the guard watches for some locks. They must end before the first of those can expire. */
export class Watch {
  readonly since = readUptime();
  readonly #id = ++count;
  #deadlines: Deadline[] = [];
  #isStopped = false;
  #ended: PromiseWithResolvers<string[]> | undefined;

  /** @param instruct Returns nothing while the processes may outlive the locks. */
  constructor(readonly instruct: () => Instructions | undefined) {}

  /** Whether only descendants are left. */
  get isAwaited(): boolean {
    return this.#ended !== undefined;
  }

  /** Whether a successful command has left its processes. */
  get isBackground(): boolean {
    const instructions = this.isAwaited ? this.instruct() : undefined;
    return instructions !== undefined && instructions.leftAt === undefined && !instructions.isEnvironment;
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
    const holds = this.#deadlines.map((deadline) => deadline.read());
    const { isStopped, leftAt, ...rest } = instructions;
    const { context, ticket } = this.#deadlines[0]!.position;
    const isUntold = !isStopped && (this.#isStopped || leftAt !== undefined);
    const stopAt = isStopped || this.#isStopped ? 0 : leftAt && Math.min(...this.#deadlines.map((one) => one.findStop(leftAt)));
    sendOrder({
      order: { ...rest, id: this.#id, since: this.since, stopAt, holds, isAwaited: this.isAwaited },
      onEnd: ({ ended }) => {
        this.#ended?.resolve(ended);
        const [names, isLost] = [ended.join(", "), holds.some((hold) => hold.isLost || hold.deadline <= readUptime())];
        const warning = `${ticket.key} has ended ${names}, ${isLost ? "because it is lost" : "which its work had left"}`;
        void (isUntold && names && context.warn(warning));
      },
      warn: context.warn,
    });
  }

  /** Ends the processes. */
  stop(): Promise<unknown> {
    this.#isStopped = true;
    return this.untilEnded();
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
