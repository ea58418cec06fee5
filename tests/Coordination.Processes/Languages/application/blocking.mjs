// The guard of Node renews the locks of a command that blocks their holder.
import { equal, match, ok, rejects, throws } from "node:assert/strict";
import { execFile, execSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { promisify } from "node:util";
import { Client, LockLostError } from "coordination-client";
import { client, connected, endpoints, name, other, remove, runCase, runProgram, script, using } from "./cases.mjs";
import { outside, startHolder } from "./processes.mjs";

const TTL_MS = 6000;
const BLOCK = 'execSync(command, { stdio: "ignore" })';
const REMOVE = 'exec "$NODE" -e "$PROGRAM"';

/** Returns the variables with which the command `REMOVE` removes a lock. */
const createRemoval = ({ key }, rest = "") =>
  ({ NODE: process.execPath, PROGRAM: `const endpoints = "${endpoints}"; (${remove})(${JSON.stringify({ key })}); ${rest}` });

/** Runs a program that has `client`, `name` and `block`. That blocks until the test closes its connection. */
const runHolder = (lockName, program, address = endpoints) => runProgram(`
  import { execSync } from "node:child_process";
  const [client, name] = [new Client({ endpoints: "${address}", ttlMs: ${TTL_MS} }), "${lockName}"];
  const done = Promise.withResolvers();
  const block = () => execSync(${JSON.stringify(script())}, { stdio: "ignore" });
  ${program};
  await client.close();`);

async function assertOutlastsTtl(lockName, call, connection, ttlMs = TTL_MS) {
  equal(await other.tryLock(lockName, { waitMs: 1.5 * ttlMs }), null);
  ok(!connection.readableEnded);
  connection.end();
  const { stdout, stderr } = await call;
  equal(stdout + stderr, "false\n");
}

await runCase({
  /** Afterwards, the holder's own session renews the lock again. */
  async long() {
    const check = `await client.tryLock(name, { waitMs: ${TTL_MS + 500} }); console.log(lock.isLost)`;
    const helper = "const lock = await Promise.resolve().then(() => client.lock(name))";
    const calls = [];
    for (const [index, program] of [
      `await client.withLock(name, async (lock) => { block(); ${check}; })`,
      `await client.withLock(name, () => {}); const lock = await client.lock(name); block(); ${check}; await lock.release()`,
      `await client.withLock(name, async (lock) => { await client.runAsLeader(name, () => void block()); ${check}; })`,
      `${helper}; block(); ${check}; await lock.release()`,
      `const lock = await new Promise((resolve) => client.withLock(name, (one) => (resolve(one), done.promise)));
      block();
      ${check};
      done.resolve()`,
    ].entries()) {
      const call = runHolder(`${name}-${index}`, program);
      calls.push(assertOutlastsTtl(`${name}-${index}`, call, await connected()));
    }

    await Promise.all(calls);
  },

  /** Each command is shorter than a renewal. An asynchronous command of the lock continues too. */
  async loop() {
    await client.withLock(name, async (lock) => {
      const child = spawn("sleep", ["600"]);
      for (const end = performance.now() + 1.5 * TTL_MS; performance.now() < end; ) {
        execSync("true");
      }

      equal(await other.tryLock(name, { waitMs: 250 }), null);
      ok(!lock.isLost && child.signalCode === null);
      child.kill();
    }, { ttlMs: TTL_MS });
  },

  /** A balancer drops every third request. */
  async dropped() {
    const balancer = spawn(process.execPath, ["balancer.mjs", endpoints.split(",")[0]]);
    const address = `${(await once(balancer.stdout, "data"))[0]}`.trim();
    const call = runHolder(name, "await client.withLock(name, (lock) => (block(), console.log(lock.isLost)))", address);
    const connection = await connected();
    balancer.stdin.write("\n");
    await assertOutlastsTtl(name, call, connection);
    balancer.stdin.end();
  },

  /** The guard does not wait for the next renewal, and the holder knows of the loss when the command returns. */
  async removed() {
    await rejects(client.withLock(name, (lock) => {
      throws(() => execSync(REMOVE, { env: createRemoval(lock, "setTimeout(() => {}, 60_000)") }), { signal: "SIGTERM" });
      throws(() => execSync("true"), LockLostError);
    }, { ttlMs: 600_000 }), { name: "LockLostError", message: /was removed/ });
  },

  /** The signal identifies the lock of a command from another flow. */
  async queued() {
    const { signal } = await client.withLock(name, (lock) => lock);
    throws(() => execSync("true", { signal }), { name: "AbortError" });
    await rejects(client.withLock(name, (lock) => outside(() => {
      const options = { env: createRemoval(lock, "setTimeout(() => {}, 60_000)"), signal: lock.signal };
      throws(() => execSync(REMOVE, options), { signal: "SIGTERM" });
    })), LockLostError);
  },

  /** A removal ends a loop of short commands long before the next renewal. */
  async interrupted() {
    await rejects(client.withLock(name, (lock) => {
      outside(() => spawn(REMOVE, { shell: true, env: createRemoval(lock) }));
      for (;;) {
        execSync("true");
      }
    }, { ttlMs: 600_000 }), LockLostError);
  },

  /** The guard is killed during a loop of commands. */
  async replaced() {
    await client.withLock(name, (lock) => {
      execSync("true");
      const children = readFileSync("/proc/thread-self/children", "utf8").split(" ").filter(Boolean);
      process.kill(Number(children.find((pid) => readFileSync(`/proc/${pid}/comm`, "utf8").startsWith("coordination"))), "SIGKILL");
      for (const end = performance.now() + TTL_MS; performance.now() < end; ) {
        execSync("true");
      }

      ok(!lock.isLost);
    }, { ttlMs: TTL_MS });
  },

  /** During the command, each new connection needs longer than the client's attempt timeout. */
  async slow() {
    let delayMs = 0;
    const { hostname, port } = new URL(endpoints.split(",")[0]);
    const relay = createServer((socket) => {
      const forward = () => socket.pipe(connect(port, hostname).on("error", () => socket.destroy())).pipe(socket);
      setTimeout(forward, delayMs, socket.on("error", () => {}));
    }).listen(0, "127.0.0.1");
    await once(relay, "listening");
    const program = "await client.withLock(name, (lock) => (block(), console.log(lock.isLost)), { ttlMs: 15_000 })";
    const call = runHolder(name, program, `http://127.0.0.1:${relay.address().port}`);
    const connection = await connected();
    delayMs = 3200;
    await assertOutlastsTtl(name, call, connection, 15_000);
    relay.close();
  },

  /** A command blocks the request of another job for longer than the client waits for a response. */
  async waiting() {
    const own = new Client({ endpoints, requestTimeoutMs: 0, attemptTimeoutMs: 2000 });
    await own.withLock(`${name}-spare`, () => {});
    const acquisition = own.withLock(name, () => "done");
    execSync("sleep 2.5");
    equal(await acquisition, "done");
    await own.close();
  },

  /** Node's permission model hides the binding behind these functions. */
  async permissions() {
    const flags = ["--permission", "--allow-net", "--allow-child-process", `--allow-fs-read=${process.cwd()}`, "--allow-fs-read=/proc"];
    const program = `
      import { execSync } from "node:child_process";
      import { Client } from "coordination-client";
      const client = new Client({ endpoints: "${endpoints}", ttlMs: ${TTL_MS} });
      await client.withLock("${name}", (lock) => (execSync(${JSON.stringify(script())}), console.log(lock.isLost)));
      await client.close();`;
    const call = promisify(execFile)(process.execPath, [...flags, "--no-warnings", "--input-type=module", "-e", program]);
    await assertOutlastsTtl(name, call, await connected());
  },

  /** The lock of a frozen or dead holder expires, and its command ends before that. */
  async abandoned() {
    const calls = [];
    for (const signal of ["SIGSTOP", "SIGKILL"]) {
      const holder = startHolder(`${name}-${signal}`, script('trap "" TERM;'), BLOCK, "", { ttlMs: 10_000 });
      const connection = await connected();
      holder.kill(signal);
      calls.push(other.withLock(`${name}-${signal}`, () => ok(connection.readableEnded, signal)).finally(() => holder.kill(9)));
    }

    await Promise.all(calls);
  },

  /** A command that hangs keeps neither a lock beyond its maximum hold time, nor the leadership of an instance. */
  async hung() {
    const [own, resign] = [new Client({ endpoints, ttlMs: 3000, onWarning() {} }), new AbortController()];
    const signals = [];
    const hang = () => Promise.try(() => execSync("exec sleep 60")).catch((error) => signals.push(error.signal));
    const lock = await own.lock(name, { maxHoldMs: 2000 });
    await using(lock, hang);
    match(lock.signal.reason.message, /not renewed during a blocking command: .*maxHoldMs/);
    const registration = await own.register(name, { address: "host" });
    await own.runAsLeader(name, () => hang().finally(() => resign.abort()), { registration, signal: resign.signal });
    equal(signals.join(), "SIGTERM,SIGTERM");
    await own.close();
  },
});
