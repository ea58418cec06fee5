import type { Jobs } from "./jobs.js";

/** The locks that this thread holds. */
export const held = new Set<Jobs>();
