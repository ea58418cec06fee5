// The child processes and worker threads that start under a lock are its work. The release follows their end.
import { AsyncLocalStorage } from "node:async_hooks";
import type { ChildProcess } from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import type { Worker } from "node:worker_threads";
import { now, pause } from "../time.js";
import { type Descendant, findDescendants, terminate } from "./descendants.js";
import { Job, type JobTrace } from "./job.js";
import type { Position } from "./position.js";

const CHECK_MS_MIN = 5;
const CHECK_MS_MAX = 50;
const FIRST_WARNING_MS = 100;
const WARNING_MS = 60_000;

/** A leader can start any number of children. After this many, the ended ones are removed. */
const PRUNE_JOBS = 100;

const entered = new AsyncLocalStorage<readonly Scope[]>();

/** The scopes whose signal is calling its listeners. */
let signalling: readonly Scope[] = [];
let openScopes = 0;
let isSubscribed = false;

/** The held locks without a scope. Their work has no context, so any job that starts can belong to it. */
const unscoped = new Set<Scope>();

/** Runs a function outside of all locks. The processes and worker threads that it starts delay no release. */
export function background<T>(work: () => T): T {
  const outer = signalling;
  signalling = [];
  try {
    return entered.run([], work);
  } finally {
    signalling = outer;
  }
}

/** The jobs of a lock, from its acquisition until its release. */
export class Scope {
  readonly #jobs = new Set<Job>();
  /** The jobs that can belong to other code. They keep the lock only if they are interrupted, and are never terminated. */
  readonly #uncertain = new WeakSet<Job>();
  #descendants: Descendant[] = [];
  readonly #terminated = new Set<number>();
  #pruneAt = PRUNE_JOBS;
  #isOpen = true;
  #isDone = false;
  #ending: "stopped" | "lost" | undefined;

  constructor() {
    openScopes++;
    unscoped.add(this);
    if (!isSubscribed) {
      isSubscribed = true;
      subscribe("child_process", (message) => Scope.#follow(Job.followProcess, (message as { process: ChildProcess }).process));
      subscribe("worker_threads", (message) => Scope.#follow(Job.followWorker, (message as { worker: Worker }).worker));
    }
  }

  run<T>(work: () => T): T {
    return entered.run(this.#nest(), work);
  }

  /** Adds the rest of the calling function to the work. */
  enter(): void {
    entered.enterWith(this.#nest());
  }

  /** Aborts the lock's signal. The jobs that its listeners stop or start are the lock's work, even if the lock has no scope. */
  signal(abort: () => void): void {
    const outer = signalling;
    signalling = [...outer, this];
    try {
      abort();
    } finally {
      signalling = outer;
    }
  }

  /** Called when the work must stop, or the lock is lost. From then on, it terminates what killed children leave behind. */
  end(ending: "stopped" | "lost"): void {
    this.#ending = this.#ending === "lost" ? "lost" : ending;
    if (ending === "lost") {
      unscoped.delete(this);
    }

    this.#terminateDescendants();
  }

  /** Returns the processes that keep the lock, and whether anything else, or any process, runs that can be its work. */
  findAtExit(): { jobs: JobTrace[]; hasOthers: boolean; hasProcesses: boolean } {
    const running = this.#findRunning([...this.#jobs].filter((job) => job.isInterrupted || (job.isReferenced && !this.#isDone)));
    const jobs = running.filter((job) => this.#isWork(job)).flatMap((job) => job.trace());
    return { jobs, hasOthers: running.length > jobs.length, hasProcesses: running.some((job) => job.trace().length > 0) };
  }

  /**
   * Waits for the jobs, without a time limit.
   * @param isDone Whether the program has declared the work done. Then only interrupted jobs keep the lock.
   */
  async close(position: Position, isDone: boolean): Promise<void> {
    const began = now();
    this.#isDone = isDone;
    unscoped.delete(this);

    // One idle check is no proof: the callback of a child can start the next one, and a process can fork during the search.
    for (let idle = 0, warnAt = FIRST_WARNING_MS; this.#jobs.size > 0 && idle < 2; ) {
      await pause(Math.min(CHECK_MS_MIN + (now() - began) / 4, CHECK_MS_MAX));
      const jobs = this.#findRunning([...this.#jobs].filter((job) => this.#isWork(job)));
      idle = jobs.length > 0 ? 0 : idle + 1;
      if (jobs.length > 0 && now() - began >= warnAt) {
        warnAt += WARNING_MS;
        const names = jobs.slice(0, 3).map((job) => (job.isRunning ? job.name : `${job.name} and its descendants`)).join(", ");
        position.context.warn(`the release of ${position.ticket.key} waits for ${names}; start unrelated work in background()`);
      }

      if (this.#descendants.length > 0) {
        this.#terminateDescendants();
      }
    }

    this.#isOpen = false;
    this.#jobs.clear();
    openScopes--;
  }

  static #follow<T>(follow: (handle: T, onChange: (job: Job) => void) => Job, handle: T): void {
    if (openScopes === 0) {
      return;
    }

    // All scopes share one search.
    let descendants: Descendant[] | undefined;
    const [store, find] = [entered.getStore(), () => (descendants ??= findDescendants())];
    const owners = new Set([...(store ?? []), ...signalling]);
    const job = follow(handle, () => {
      for (const scope of signalling) {
        owners.add(scope);
        scope.#add(job, true, findDescendants);
      }

      owners.forEach((scope) => job.isInterrupted && scope.#terminateDescendants());
    });
    owners.forEach((scope) => scope.#add(job, true, find));
    if (store?.length !== 0) {
      unscoped.forEach((scope) => owners.has(scope) || scope.#add(job, false, find));
    }
  }

  #nest(): Scope[] {
    unscoped.delete(this);
    return [...(entered.getStore() ?? []).filter((scope) => scope.#isOpen), this];
  }

  #add(job: Job, isOwn: boolean, find: () => Descendant[]): void {
    if (this.#jobs.size >= this.#pruneAt) {
      const descendants = find();
      this.#jobs.forEach((one) => one.isRunning || descendants.some((each) => one.includes(each)) || this.#jobs.delete(one));
      this.#pruneAt = this.#jobs.size + PRUNE_JOBS;
    }

    if (this.#isOpen) {
      this.#jobs.add(job);
      void (isOwn ? this.#uncertain.delete(job) : this.#uncertain.add(job));
    }
  }

  #isWork(job: Job): boolean {
    return job.isInterrupted || (job.isReferenced && !this.#isDone && !this.#uncertain.has(job));
  }

  /** `kill` reaches only the child itself. While the lock is held, the child can first stop its descendants in its own way. */
  #terminateDescendants(): void {
    const isDue = (job: Job) => this.#ending === "lost" || (this.#ending === "stopped" && !job.isRunning);
    const jobs = [...this.#jobs].filter((job) => job.isInterrupted && !this.#uncertain.has(job) && isDue(job));
    for (const one of jobs.length > 0 ? findDescendants() : []) {
      if (!this.#terminated.has(one.pid) && jobs.some((job) => job.includes(one))) {
        this.#terminated.add(one.pid);
        terminate(one.pid);
      }
    }
  }

  /** Searches all processes only when the known ones have ended. */
  #findRunning(jobs: Job[]): Job[] {
    const find = (pids?: number[]) => findDescendants(pids).filter((one) => jobs.some((job) => job.includes(one)));
    const known = find([...new Set(this.#descendants.map((one) => one.pid))]);
    this.#descendants = known.length > 0 || jobs.every((job) => job.isRunning) ? known : find();
    return jobs.filter((job) => job.isRunning || this.#descendants.some((one) => job.includes(one)));
  }
}
