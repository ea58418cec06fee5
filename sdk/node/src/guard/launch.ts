// Starts the guard: as a process if possible, because only that can act after a crash or while the event loop is blocked.
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import type { Socket } from "node:net";
import { resolve } from "node:path";
import { ignore } from "../errors.js";
import { Channel } from "./channel.js";
import { Guard } from "./guard.js";
import { createMark } from "./marks.js";
import type { Report, Request } from "./order.js";
import { attempt, readStatus } from "./processes.js";
import { PROGRAM } from "./program.js";
import { Table } from "./table.js";
import { findTrustFlags } from "./trust.js";

export interface Connection {
  send(request: Request): void;
  close(): void;
}

let isLaunching = false;

/** Whether the process that is starting belongs to the guard. */
export function isGuardStarting(): boolean {
  return isLaunching;
}

/** @param onEnd Learns whether the process has ever worked. */
export function launchProcess(onReport: (report: Report) => void, onEnd: (hasWorked: boolean) => void): Connection | undefined {
  isLaunching = true;
  const guard = attempt(spawnWithWitness);
  isLaunching = false;
  if (!guard) {
    return undefined;
  }

  const channel = new Channel(guard.input, guard.output, onReport);
  guard.output.on("close", () => onEnd(channel.hasWorked));
  return channel;
}

export function launchInside(onReport: (report: Report) => void): Connection {
  const guard = new Guard(new Table(process.pid), onReport);
  const onExit = () => guard.finish(ignore);
  process.on("exit", onExit);
  return { send: (request) => guard.receive(request), close: () => process.off("exit", onExit) };
}

/**
 * The guard has its own session, so that it survives whatever the holder's process group gets. The witness stays in that group. Its
 * death tells the guard that the commands have had a signal too, as after Ctrl+C.
 */
function spawnWithWitness(): { input: Socket; output: Socket } | undefined {
  const witness = spawn("cat", { ...createOptions(), stdio: ["pipe", "ignore", "ignore"] }).on("error", ignore);
  try {
    witness.unref();

    // An upgrade can have deleted the file. Node's permission model can refuse the question.
    const node = attempt(() => existsSync(process.execPath)) === false ? "/proc/self/exe" : process.execPath;
    const status = JSON.stringify(readStatus(process.pid) ?? {});
    const guard = spawn(node, [...findTrustFlags(), "-e", PROGRAM, `${process.pid}`, status, witness.pid ? "witness" : ""], {
      ...createOptions(), detached: true, stdio: ["pipe", "pipe", "ignore", witness.pid ? witness.stdin : "ignore"],
    }).on("error", ignore);
    guard.unref();
    const [input, output] = [guard.stdin, guard.stdout].map((pipe) => (pipe as Socket).on("error", ignore).unref());
    return guard.pid ? { input: input!, output: output! } : undefined;
  } finally {
    witness.stdin?.destroy();
  }
}

/** The mark tells these processes from the commands of threads. */
function createOptions(): { cwd: string; env: NodeJS.ProcessEnv } {
  const { COORDINATION_TOKEN_FILE: tokenFile } = process.env;
  const own = { NODE_OPTIONS: "", NODE_V8_COVERAGE: "", COORDINATION_TOKEN_FILE: tokenFile && attempt(() => resolve(tokenFile)) };
  return { cwd: "/", env: { ...process.env, ...own, [createMark()]: "1" } };
}
