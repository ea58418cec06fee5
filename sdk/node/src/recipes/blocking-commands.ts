// The commands of `execSync` and `spawnSync`. They block the event loop, so only the guard can renew their locks, or end them.
import { syncBuiltinESMExports } from "node:module";
import { createMark } from "../guard/marks.js";
import { attempt, findOwnThread, readUptime } from "../guard/processes.js";
import { whileRenewed } from "./blocked-locks.js";
import { recordCommand } from "./environment.js";
import { findInferredOwners } from "./flow.js";
import { findAbort, findRefusal, recordFailure } from "./refusal.js";
import { findSignals } from "./signal-owners.js";
import { type Instructions, Watch } from "./watch.js";

interface Binding {
  spawn(options: { file: string; args: string[]; envPairs: string[] }): { status: number | null; error?: number };
}

/** Programs keep their own references to the functions of `node:child_process`, but all of those call this binding. */
export function observeBlockingCommands(): void {
  // Node's permission model refuses it.
  const binding = attempt(findBinding);
  const spawn = binding?.spawn;
  if (binding && spawn) {
    binding.spawn = (options) => run(options, spawn);
  } else {
    wrapFunctions();
  }
}

/** This misses the references that a program has taken before its import of this package, and gives the commands no mark. */
function wrapFunctions(): void {
  const functions = process.getBuiltinModule("node:child_process");
  for (const name of ["execSync", "execFileSync", "spawnSync"] as const) {
    const apply = (original: (...values: unknown[]) => unknown, self: unknown, values: unknown[]) => {
      const options = values.find((value) => typeof value === "object" && !Array.isArray(value)) ?? {};
      const args = values.flat().filter((value) => typeof value === "string");
      let outcome: { value?: unknown; error?: unknown } = {};
      run({ ...options, file: args[0]!, args, envPairs: [] }, () => {
        try {
          outcome = { value: Reflect.apply(original, self, values) };
        } catch (error) {
          outcome = { error };
        }

        const { status = 0, error } = (outcome.error ?? outcome.value ?? {}) as { status?: number | null; error?: { errno: number } };
        return { status, error: error?.errno };
      });
      if ("error" in outcome) {
        throw outcome.error;
      }

      return outcome.value;
    };
    Reflect.set(functions, name, new Proxy(functions[name] as (...values: unknown[]) => unknown, { apply }));
  }

  syncBuiltinESMExports();
}

function run(options: Parameters<Binding["spawn"]>[0], spawn: Binding["spawn"]): ReturnType<Binding["spawn"]> {
  const { signals, declared } = findSignals(options);
  const refusal = findRefusal(options, declared) ?? findAbort(signals, declared);
  if (refusal) {
    throw refusal;
  }

  recordCommand(options.envPairs);
  const owners = [...new Set([...declared, ...findInferredOwners(declared)])].filter((jobs) => jobs.acceptsWork);
  if (owners.length === 0) {
    return whileRenewed([], () => spawn(options));
  }

  const mark = createMark();
  let instructions: Instructions = { mark, thread: findOwnThread() };
  const watch = new Watch(() => instructions);
  let result: ReturnType<Binding["spawn"]> | undefined;
  try {
    watch.setLocks(owners.map((jobs) => jobs.deadline));
    return (result = whileRenewed(owners, () => spawn({ ...options, envPairs: [...options.envPairs, `${mark}=1`] })));
  } finally {
    // A timeout ends only the command itself.
    const hasFailed = result?.status !== 0 || !!result.error;
    const isCutShort = hasFailed && (!result?.status || !!result.error || owners.some((jobs) => jobs.hasFunction));
    instructions = { mark, isStopped: !!result?.error, leftAt: isCutShort ? readUptime() : undefined };
    const ended = watch.untilEnded();
    owners.forEach((jobs) => jobs.siblings.recordResult(!hasFailed));
    for (const jobs of hasFailed ? owners : []) {
      recordFailure(jobs, options.args);
      void (isCutShort && jobs.addProcesses(`the descendants of ${options.file}`, ended));
    }
  }
}

function findBinding(): Binding {
  // The option --pending-deprecation would report this call to the program's users.
  const { noDeprecation } = process;
  try {
    Reflect.set(process, "noDeprecation", true);
    return (process as unknown as { binding(name: string): Binding }).binding("spawn_sync");
  } finally {
    Reflect.set(process, "noDeprecation", noDeprecation);
  }
}
