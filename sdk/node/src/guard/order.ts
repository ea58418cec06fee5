import type { Process } from "./processes.js";
import type { Trust } from "./trust.js";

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

/** One acquisition of a lock. */
export interface Hold {
  id: string;
  /** The uptime of its loss, unless it is renewed before. */
  deadline: number;
  ttlMs: number;
  /** The time for which the next holder waits after a loss. */
  delayMs: number;
  isLost: boolean;
  /** Whether it was lost before its lease could expire. */
  isRemoved: boolean;
}

/** A lock whose holder waits for a blocking command. */
export interface Blocked {
  hold: Hold;
  key: string;
  token: string;
  leaseId: string;
  /** Its path in the HTTP API. */
  route: string;
  /** An index of the `connections`. */
  client: number;
  cluster: string | undefined;
  /** The uptime after which no renewal begins, and the reason. */
  renewUntil: number;
  limit: string | undefined;
}

export interface Blockage {
  locks: Blocked[];
  /** The `ConnectionOptions` of each client, serialized by V8, in Base64. Empty if that is impossible. */
  connections: string[];
  trust: Trust | undefined;
}

/** What the guard has found out about a blocked lock, with uptimes. */
export interface Renewal {
  id: string;
  /** The sending of the last successful renewal. The lock was held without a gap until its response. */
  renewedAt?: number;
  removedAt?: number;
  /** Why the last renewal has failed, or was not tried. */
  problem?: string;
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
  /** Whether the holder wants SIGKILL now. */
  isKilled?: boolean;
  /** Its locks. The processes get SIGTERM at the first loss, and SIGKILL shortly before the next holder can start. */
  holds: Hold[];
  /** Whether these times count only after the end of the holder. */
  endsWithHolder?: boolean;
  /** Whether the holder wants a report when no process is left. That ends the order. */
  isAwaited?: boolean;
}

/** An id cancels its order. */
export type Request = Order | number;

/** The guard's process renews blocked locks until it gets a question. */
export type Message = Request | Blockage | { question: number };

export interface Answer {
  question: number;
  renewals: Renewal[];
}

export interface Report {
  id: number;
  /** The first few processes that the guard has signalled. */
  ended: string[];
}
