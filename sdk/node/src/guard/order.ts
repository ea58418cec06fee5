import type { Process } from "./processes.js";

/** Which processes a command or a lock's `env` has. Their descendants are included. */
export interface Selection {
  /** They belong to it, whatever their environment is. */
  processes?: Process[];
  /** The id of the command. If that is detached, it also is the id of its session. */
  pid?: number;
  mark?: string;
  /** Whether it is a lock's `env`, whose processes workers start. */
  isEnvironment?: boolean;
  /** The last records of a flag that the holder has deleted. */
  records?: Process[];
  /** A thread of the holder, whose commands belong to it unless they have another mark. */
  thread?: number;
  /** Whether worker threads or forks can have its `env`. Then all their commands, and the forks, end with the holder. */
  hasWorkers?: boolean;
}

/** What the guard must do with some processes. It replaces the last order with its id. Times are uptimes in milliseconds. */
export interface Order extends Selection {
  id: number;
  /** The beginning of the work. */
  since: number;
  /** A process to which the holder has sent a signal. */
  signalled?: Process;
  /** A file that exists only until the loss. Workers record their commands in it. */
  flag?: string;
  /** The holder wants SIGTERM at this time. */
  stopAt?: number;
  /** Its lock counts as lost from then on, unless a new order arrives. The processes get SIGTERM. */
  lostAt: number;
  /** Shortly before the next holder can start. The processes get SIGKILL. */
  killAt: number;
  /** Whether these times count only after the end of the holder. */
  endsWithHolder?: boolean;
  /** Whether the holder wants a report when no process is left. That ends the order. */
  isAwaited?: boolean;
}

/** An id cancels its order. */
export type Request = Order | number;

export interface Report {
  id: number;
  /** The first few processes that the guard has signalled. */
  ended: string[];
}
