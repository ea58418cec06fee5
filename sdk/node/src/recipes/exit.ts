// After `process.exit`, no promise continues. Node cannot send a request then, so a small process does that.
import { spawnSync } from "node:child_process";
import { serialize } from "node:v8";
import type { Context } from "../context.js";
import { isPlainNode } from "../runtime.js";
import { runOutsideFlow } from "./flow.js";
import type { Lock } from "./lock.js";

/** It is text, because bundlers and coverage tools rewrite functions. */
const PROGRAM = `
const { addresses, options, leases } = require("node:v8").deserialize(require("node:fs").readFileSync(0));
leases.forEach(async (id) => {
  for (const address of addresses) {
    const status = await new Promise((resolve) => {
      const request = require(address.split(":")[0]).request(address + "/v1/sessions/" + id, { ...options, method: "DELETE" });
      request.on("response", (response) => resolve(response.resume().statusCode)).on("error", () => resolve(0));
      request.on("timeout", () => request.destroy()).end();
    });
    if (status === 200) return;
  }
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

/** Releases the locks of a closed client, unless their work is unfinished, or a child may continue it. All others expire. */
export function settleAtExit(context: Context, locks: Lock[]): void {
  locks.forEach((lock) => lock.jobs.spareServices());
  const held = locks.filter((lock) => lock.remainingMs > 0);
  const hasProcesses = process.getActiveResourcesInfo().includes("ProcessWrap");
  const mayContinue = ({ jobs, isReleasing }: Lock) =>
    !jobs.isEmpty || (!isReleasing && (hasProcesses || jobs.hasUntrackedChildren)) || jobs.hasEnvironment;
  if (held.some(mayContinue)) {
    context.leases.disableCrashProof();
  }

  const closed = context.closing.signal.aborted ? held : [];
  const isOver = (lock: Lock) => !mayContinue(lock) && (lock.isReleasing || !lock.isScoped);
  const ended = closed.filter(isOver);
  closed.forEach((lock) => isOver(lock) || context.warnNow(`${lock.key} is left to expire, because its work may still run`));
  for (const { key } of ended.length === 0 || tryRun(() => release(context, ended)) ? [] : ended) {
    context.warnNow(`${key} is left to expire; release it before process.exit`);
  }
}

function release({ http }: Context, locks: Lock[]): boolean {
  const input = serialize({
    addresses: http.endpoints.rank(),
    options: { ...http.endpoints.tls, headers: http.createHeaders(), timeout: http.attemptTimeoutMs, agent: false },
    leases: locks.map((lock) => lock.position.lease.id),
  });
  const options = { env: { ...process.env, NODE_OPTIONS: "" }, windowsHide: true, timeout: Math.ceil(2 * http.attemptTimeoutMs) };
  return spawnSync(process.execPath, ["-e", PROGRAM], { ...options, input }).status === 0;
}

function tryRun(helper: () => boolean): boolean {
  try {
    return isPlainNode() && runOutsideFlow(helper);
  } catch {
    // The process may not start others, as with Node's permission model.
    return false;
  }
}
