// The commands, workers and holders that the cases for Node's child processes start.
import { equal } from "node:assert/strict";
import { AsyncResource } from "node:async_hooks";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { promisify } from "node:util";
import { Worker } from "node:worker_threads";
import { client, endpoints, name, other, remove, script, server } from "./cases.mjs";

const { port } = server.address();

export const run = ({ signal }, command = script()) => promisify(execFile)("sh", ["-c", command], { signal });
export const stubborn = (lock) => run(lock, script("trap \"\" TERM;"));

// The worker of a pool, as a thread and as a fork.
export const WORKER = `
  const port = require("node:worker_threads").parentPort ?? process;
  let child;
  port.on("message", (task) => {
    if (task === "exit") process.exit();
    if (task === "kill") return child.kill();
    child = require("node:child_process").spawn(task.command, { ...task, shell: true, stdio: "ignore" });
    child.on("exit", (code, signal) => task.isReported && port.postMessage(signal));
  });`;
export const startThread = () => new Worker(WORKER, { eval: true });
export function startFork(options) {
  const fork = spawn(process.execPath, ["-e", WORKER], { ...options, stdio: [0, 1, 2, "ipc"] });
  const exited = once(fork, "exit");
  return { postMessage: (task) => fork.send(task), terminate: () => (fork.kill(), exited) };
}

/** A command that connects again after SIGTERM, and then returns what the test sends. A second SIGTERM ends that. */
export const cleaning = () =>
  `exec bash -c "trap 'trap - TERM; exec cat <>/dev/tcp/127.0.0.1/${port} >&0' TERM; cat </dev/tcp/127.0.0.1/${port} & wait"`;

export async function assertCleans(connection) {
  await other.withLock(`${name}-pause`, async () => equal(await other.tryLock(`${name}-pause`, { waitMs: 600 }), null));
  connection.on("error", () => {}).write("alive");
  equal(`${connection.closed || (await Promise.race([once(connection, "data"), once(connection, "close")]))[0]}`, "alive");
  await once(connection.end(), "close");
}

/** Waits until the guard has searched twice. */
export const awaitSearch = () => client.withLock(`${name}-search`, (lock) => void lock.env);

/** Runs a function outside of all locks. */
export const outside = AsyncResource.bind((start) => start());

export const titled = () => `exec perl -e '$0 = "job"; require IO::Socket::INET; readline IO::Socket::INET->new("127.0.0.1:${port}")'`;

/** Starts a holder in its own process group. It runs `start` under a lock, and `end` when it gets input. */
export function startHolder(lockName, command, start, end, options) {
  const program = `
    const { execSync, spawn } = require("node:child_process");
    const { Worker } = require("node:worker_threads");
    const [endpoints, command, worker] = ${JSON.stringify([endpoints, command, WORKER])};
    const thread = () => new Worker(worker, { eval: true });
    const fork = () => spawn(process.execPath, ["-e", worker], { stdio: ["ignore", "ignore", "ignore", "ipc"] });
    const remove = ${remove};
    const outside = require("node:async_hooks").AsyncResource.bind((start) => start());
    const guards = [];
    async function guardHasStarted() {
      for (const { readFileSync } = require("node:fs"); ; await new Promise(setImmediate)) {
        const children = readFileSync("/proc/thread-self/children", "utf8").split(" ").filter((one) => one && !guards.includes(one));
        const pid = children.find((one) => readFileSync("/proc/" + one + "/comm", "utf8").startsWith("coordination"));
        if (pid) return guards.push(pid), Number(pid);
      }
    }

    const client = new (require("coordination-client").Client)({ endpoints, onWarning() {}, ...${JSON.stringify(options)} });
    client.withLock("${lockName}", (lock) => new Promise(() => {
      process.stdin.once("data", () => { ${end}; });
      ${start};
    })).catch(() => process.exit());`;
  return spawn(process.execPath, ["-e", program], { detached: true, stdio: ["pipe", "ignore", "inherit"] });
}
