// The guard of Node renews the locks of a command that blocks their holder.
import { equal, ok, rejects, throws } from "node:assert/strict";
import { execSync, spawn } from "node:child_process";
import { once } from "node:events";
import { Client, LockLostError } from "coordination-client";
import { client, connected, endpoints, name, other, remove, runCase, runProgram, script, using } from "./cases.mjs";
import { startHolder } from "./processes.mjs";

const TTL_MS = 6000;
const BLOCK = 'execSync(command, { stdio: "ignore" })';

/** Runs a program that has `client`, `name` and `block`. That blocks until the test closes its connection. */
const runHolder = (lockName, program, address = endpoints) => runProgram(`
  import { execSync } from "node:child_process";
  const [client, name] = [new Client({ endpoints: "${address}", ttlMs: ${TTL_MS} }), "${lockName}"];
  const block = () => execSync(${JSON.stringify(script())}, { stdio: "ignore" });
  ${program};
  await client.close();`);

async function assertOutlastsTtl(lockName, call, connection) {
  equal(await other.tryLock(lockName, { waitMs: 1.5 * TTL_MS }), null);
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
      `await client.withLock(name, async () => {
        const lock = await client.campaign(name, "me");
        block();
        ${check};
        await lock.release();
      })`,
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
    await rejects(client.withLock(name, ({ key }) => {
      const program = `const endpoints = "${endpoints}"; (${remove})(${JSON.stringify({ key })}); setTimeout(() => {}, 60_000)`;
      throws(() => execSync('exec "$NODE" -e "$PROGRAM"', { env: { NODE: process.execPath, PROGRAM: program } }), { signal: "SIGTERM" });
      throws(() => execSync("true"), LockLostError);
    }, { ttlMs: 600_000 }), { name: "LockLostError", message: /was removed/ });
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
    await using(await own.lock(name, { maxHoldMs: 2000 }), hang);
    const registration = await own.register(name, { address: "host" });
    await own.runAsLeader(name, () => hang().finally(() => resign.abort()), { registration, signal: resign.signal });
    equal(signals.join(), "SIGTERM,SIGTERM");
    await own.close();
  },
});
