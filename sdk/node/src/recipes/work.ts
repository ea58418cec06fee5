// Work that runs only while this process holds something. It is signalled to stop, and the release follows its end.
import { inspect, types } from "node:util";
import type { Context } from "../context.js";
import { CoordinationError, hasStatus, ignore, LockLostError } from "../errors.js";
import { isCausedBy, onAbort, withAny } from "../signals.js";
import { after, pause } from "../time.js";
import type { CampaignOptions } from "./acquisition.js";
import type { Lock } from "./lock.js";
import type { Registration } from "./registration.js";

const RETRY_MS = 1000;

/** A leader's work is signalled this long before its lease can end. */
const STOP_MARGIN_MS = 1000;

/** Members keep no more of an error. */
const DETAIL_LENGTH_MAX = 200;

export type Work<T> = (lock: Lock) => T | PromiseLike<T>;

export interface LeaderOptions extends CampaignOptions {
  /** What others see of the leader, and the name for a handover. The default is the id of the instance, or a unique name. */
  value?: string;
  /** An instance that announces each leadership. It is a candidate only while it is registered and not draining. */
  registration?: Registration;
}

export async function runUnder<T>(lock: Lock, work: Work<T>, signal: AbortSignal | undefined): Promise<T> {
  const unsubscribe = onAbort(signal, () => lock.stop(signal!.reason));
  lock.isScoped = lock.jobs.hasFunction = true;
  try {
    if (lock.isLost) {
      throw lock.signal.reason;
    }

    const result = await finish(lock, work);
    await lock.release();
    if (lock.loss ?? lock.overdue) {
      throw lock.loss ?? lock.overdue;
    }

    return result;
  } catch (error) {
    const loss = lock.loss ?? lock.overdue;
    if (isCausedBy(lock.signal, error)) {
      throw loss ?? error;
    }

    throw lock.isStop(error) ? (loss ? Object.assign(loss, { cause: error }) : lock.signal.reason) : error;
  } finally {
    unsubscribe();
    await lock.release();
  }
}

/** Campaigns and leads until the work is done, or the signal aborts. */
export async function runAsLeader(
  context: Context, name: string, campaign: (signal: AbortSignal) => Promise<Lock>, work: Work<unknown>,
  registration: Registration | undefined, signal: AbortSignal,
): Promise<void> {
  const state = { hasLed: false, isDone: false, hasWarned: false };
  const lead = async (leadership: Lock) => {
    [state.hasLed, state.hasWarned] = [true, false];
    superviseLeader(context, leadership);
    await registration?.announce(leadership);
    try {
      if (!state.isDone && !leadership.isLost) {
        await finish(leadership, work);
        state.isDone = !leadership.isLost;

        // Work that resigns at once would otherwise be repeated without a break.
        await (leadership.isReleasing ? context.retaining(pause(RETRY_MS, signal)).catch(ignore) : undefined);
      }
    } catch (error) {
      if (!leadership.isStop(error)) {
        throw error;
      }
    }

    // An instance continues to serve as the leader when the work is done.
    await (registration && new Promise<void>((resolve) => onAbort(leadership.signal, resolve)));
  };
  const isOver = () => signal.aborted || (state.isDone && !registration);
  while (!isOver()) {
    let unusable: AbortSignal | undefined;
    try {
      unusable = await registration?.untilUsable(`elections/${name}`, signal);
      await withAny([signal, unusable], async (any) => runUnder(await campaign(any), lead, any));
    } catch (error) {
      if (isCausedBy(signal, error) || isCausedBy(unusable, error)) {
        continue;
      }

      if (!state.hasLed && (hasStatus(error, 400, 401, 403) || !(error instanceof CoordinationError))) {
        throw error;
      }

      if (!state.hasWarned) {
        state.hasWarned = true;
        context.warn(`the election ${name}, or the work of its leader, failed and is retried`, error);
      }

      await context.retaining(pause(RETRY_MS, signal)).catch(ignore);
    }
  }
}

/** Runs the function, and waits for its jobs. They are signalled only if it fails. The timeline gets its error. */
async function finish<T>(lock: Lock, work: Work<T>): Promise<T> {
  try {
    const result = await work(lock);
    if (types.isGeneratorObject(result)) {
      throw new TypeError("the work is a generator, which would run after the release; return an array instead");
    }

    await lock.jobs.untilEnded();
    return result;
  } catch (error) {
    lock.jobs.abandon();

    // Work that was signalled usually ends with an error, which is no failure.
    if (!lock.isLost) {
      const text = types.isNativeError(error) ? `${error.name}: ${error.message}` : inspect(error);
      lock.position.lease.ending = { reason: "failed", detail: Buffer.from(text.slice(0, DETAIL_LENGTH_MAX)).toString() };
    }

    throw error;
  }
}

/** Signals the work for a handover and before a loss, and reports work that ignores the signal. */
function superviseLeader({ stopTimeoutMs, warn, closing }: Context, leadership: Lock): void {
  const marginMs = Math.min(STOP_MARGIN_MS, leadership.position.lease.ttlMs / 5);
  const check = () => {
    const leftMs = leadership.remainingMs - marginMs;
    if (leftMs <= 0) {
      leadership.position.lease.ending ??= leadership.remainingMs > 0 ? { reason: "expired" } : undefined;
      leadership.jobs.expectLoss();
      leadership.stop(new LockLostError("the leadership is about to expire"));
    } else {
      stopTimer = after(Math.min(leftMs, 1000), check);
    }
  };
  let stopTimer = after(0, check);
  onAbort(leadership.handover, () => leadership.stop(leadership.handover.reason));
  onAbort(leadership.signal, () => {
    stopTimer();
    stopTimer = after(stopTimeoutMs, () => closing.signal.aborted || warn(`the work of ${leadership.key} ignores its signal`));
  });
  leadership.beforeRelease.push(async () => stopTimer());
}
