// After `process.exit`, no promise continues, but child processes do. Node cannot send a request then, so a small process does that.
import { spawn, spawnSync } from "node:child_process";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { serialize } from "node:v8";
import type { Context } from "../context.js";
import type { Lock } from "./lock.js";
import { background } from "./scope.js";

/** It is text, because bundlers and coverage tools rewrite functions. It renews each lease until its processes have ended. */
const PROGRAM = String.raw`
process.title = "coordination-exit";
const fs = require("node:fs");
const { addresses, options, leases } = require("node:v8").deserialize(fs.readFileSync(0));
const read = (pid, file) => { try { return fs.readFileSync("/proc/" + pid + "/" + file, "latin1"); } catch { return ""; } };
const stat = (pid) => read(pid, "stat").split(") ").at(-1).split(" ");
const runs = ({ child, marker, session }) => fs.readdirSync("/proc").filter(Number).some((pid) => {
  const fields = stat(pid);
  return Number(fields[3]) === session && fields[0] !== "Z" && (Number(pid) === child || read(pid, "environ").includes(marker));
});
async function send(method, path) {
  for (const address of [...addresses]) {
    const status = await new Promise((resolve) => {
      const request = require(address.split(":")[0]).request(address + path, { ...options, method, agent: false });
      request.on("response", (response) => resolve(response.resume().statusCode)).on("error", () => resolve(0));
      request.on("timeout", () => request.destroy()).end();
    });
    if (status === 200) return true;
    addresses.push(...addresses.splice(addresses.indexOf(address), 1));
  }
}
leases.forEach(async ({ id, ttlMs, jobs, hasOthers }) => {
  for (let idle = 0, renewedAt = -ttlMs; jobs.length > 0 && idle < 2; idle = jobs.some(runs) ? 0 : idle + 1) {
    const time = performance.now();
    if (time - renewedAt > ttlMs / 3 && (await send("POST", "/v1/sessions/" + id + "/renew"))) renewedAt = time;
    await new Promise((resolve) => setTimeout(resolve, 250));
  }
  if (!hasOthers) await send("DELETE", "/v1/sessions/" + id);
});`;

const handlers = new Set<() => void>();
const runHandlers = () => handlers.forEach((handler) => handler());

/** Adds or removes a handler. Adding it again moves it after the program's listeners, which can still work under a lock. */
export function setExitHandler(handler: () => void, isWanted: boolean): void {
  void (isWanted ? handlers.add(handler) : handlers.delete(handler));
  process.off("exit", runHandlers);
  if (handlers.size > 0) {
    process.on("exit", runHandlers);
  }
}

/** Keeps the locks whose child processes still run, and releases the others if the client is closed. The remaining ones expire. */
export function settleAtExit(context: Context, locks: Lock[]): void {
  const held = locks.filter((lock) => lock.remainingMs > 0).map((lock) => ({ lock, ...lock.scope.findAtExit() }));
  const kept = held.filter(({ jobs }) => jobs.length > 0);
  const ended = held.filter(({ jobs, hasOthers }) => jobs.length === 0 && !hasOthers && context.closing.signal.aborted);
  if (held.some(({ hasProcesses }) => hasProcesses)) {
    context.leases.disableCrashProof();
  }

  const { http } = context;
  const describe = (all: typeof held) => serialize({
    addresses: http.endpoints.rank(),
    options: { ...http.endpoints.tls, headers: http.createHeaders(), timeout: http.attemptTimeoutMs },
    leases: all.map(({ lock: { position: { lease } }, jobs, hasOthers }) => ({ id: lease.id, ttlMs: lease.ttlMs, jobs, hasOthers })),
  });
  const options = { env: { ...process.env, NODE_OPTIONS: "" }, windowsHide: true };
  const start = () => spawn(process.execPath, ["-e", PROGRAM], { ...options, detached: true, stdio: ["pipe", "ignore", "ignore"] });
  const keep = () => {
    const helper = process.platform === "linux" ? background(start) : undefined;
    helper?.stdin.write(describe(kept));
    return helper?.pid !== undefined;
  };

  // It waits, because the end of a container's main process also ends its other processes.
  const timeout = Math.ceil(2 * http.attemptTimeoutMs);
  const release = () => spawnSync(process.execPath, ["-e", PROGRAM], { ...options, input: describe(ended), timeout }).status === 0;
  const failures = [
    ...(kept.length === 0 || tryRun(keep) ? [] : kept.map(({ lock }) => `${lock.key} is left to expire while its child process works`)),
    ...(ended.length === 0 || tryRun(release) ? [] : ended.map(({ lock }) => `${lock.key} is left to expire`)),
  ];
  failures.forEach((failure) => context.warnNow(`${failure}, because coordination-exit could not run; release it before process.exit`));
}

function tryRun(helper: () => boolean): boolean {
  try {
    return isPlainNode() && helper();
  } catch {
    // The process may not start others, as with Node's permission model.
    return false;
  }
}

/** Returns whether `process.execPath` runs a script from its arguments. Other executables could start the application again. */
function isPlainNode(): boolean {
  if (["electron", "nw", "bun", "deno"].some((name) => name in process.versions) || "pkg" in process || "__nexe" in process) {
    return false;
  }

  try {
    return !(createRequire(process.execPath)("node:sea") as { isSea(): boolean }).isSea();
  } catch {
    // Node before 20.12 lacks that module. A single executable has its own name in the place of the script.
    return ![process.execPath, process.argv0, resolve(process.argv0)].includes(process.argv[1] ?? "");
  }
}
