import { findSources } from "../signals.js";
import type { Jobs } from "./jobs.js";

/** The signals of locks. */
export const signalOwners = new WeakMap<AbortSignal, Jobs>();

/** Returns the signals in a command's options, and their locks. Libraries pass their own options on, such as execa's `cancelSignal`. */
export function findSignals(options: object | undefined): { signals: AbortSignal[]; declared: Jobs[] } {
  const signals = Object.values(options ?? {}).filter((value) => value instanceof AbortSignal);
  return { signals, declared: signals.flatMap(findSources).flatMap((signal) => signalOwners.get(signal) ?? []) };
}
