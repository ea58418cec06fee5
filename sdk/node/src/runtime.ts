import { createRequire } from "node:module";

/** Returns whether `process.execPath` runs a script from its arguments. Other executables could start the application again. */
export function isPlainNode(): boolean {
  return !["electron", "nw", "bun", "deno"].some((name) => name in process.versions) && !("pkg" in process || "__nexe" in process)
    && !(createRequire(process.execPath)("node:sea") as { isSea(): boolean }).isSea();
}
