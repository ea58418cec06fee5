// `lock.track`, for each kind of job.
import { ChildProcess } from "node:child_process";
import { setImmediate } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { CoordinationError, ignore, LockLostError } from "../errors.js";
import { observe } from "./children.js";
import type { Jobs } from "./jobs.js";
import { Outcome } from "./outcome.js";

export type Job = PromiseLike<unknown> | ChildProcess | Worker;

export function track(jobs: Jobs, start: Job | (() => Job)): Job {
  checkHeld(jobs, start);
  const job = typeof start === "function" ? start() : start;
  if (job instanceof ChildProcess || job instanceof Worker) {
    jobs.keep(observe(job));

    // The processes of older releases of execa are also promises.
    const outcome = "then" in job ? trackPromise(jobs, job as PromiseLike<unknown>) : undefined;
    for (const name of outcome ? (["then", "catch", "finally"] as const) : []) {
      Reflect.defineProperty(job, name, { value: outcome![name].bind(outcome), configurable: true, writable: true });
    }

    return job;
  }

  if (typeof job?.then !== "function") {
    throw new TypeError("track needs a promise, a child process or a worker thread, or a function that returns one");
  }

  // The promises of `exec`, `execFile` and execa reject at a timeout or an abort, while their process still works.
  void ("nodeChildProcess" in job && job.nodeChildProcess instanceof ChildProcess && track(jobs, job.nodeChildProcess));
  const child = "child" in job && job.child instanceof ChildProcess ? { child: track(jobs, job.child) } : {};
  return Object.assign(trackPromise(jobs, job), child);
}

function checkHeld(jobs: Jobs, start: Job | (() => Job)): void {
  if (jobs.isClosed) {
    const error = new CoordinationError(`${jobs.key} is already released; track a job before your function ends`);
    if (typeof start !== "function") {
      // A caller such as `Promise.all` can drop the error. The job's own failure must not end the process.
      jobs.context.warn("a job runs without its lock; pass a function to track, which then does not start it", error);
      void Promise.resolve(start).catch(ignore);
    }

    throw error;
  }

  if (typeof start === "function" && jobs.isLost) {
    throw new LockLostError(`the job has not started, because ${jobs.key} is lost`);
  }
}

/** A failure that nothing reads is a warning. An unhandled rejection would end the process in the middle of the other jobs. */
function trackPromise(jobs: Jobs, job: PromiseLike<unknown>): Promise<unknown> {
  const outcome = new Outcome((resolve) => resolve(job));
  jobs.pending.add("a tracked promise", outcome.catch(async (error: unknown) => {
    await setImmediate();
    void (outcome.isRead || jobs.isStop(error) || jobs.context.warn(`a job of ${jobs.key} has failed`, error));
  }));
  outcome.isRead = false;
  return outcome;
}
