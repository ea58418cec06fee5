// The ways in which Node programs use the client. The arguments are the name of a case and the endpoints.
import { deepEqual, equal, ok, rejects, throws } from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import { Client, LockBusyError, LockLostError } from "coordination-client";

const [name, endpoints] = [`node-${process.argv[2]}`, process.argv[3]];
const warnings = [];
const client = new Client({ endpoints, stopTimeoutMs: 200, onWarning: (warning) => warnings.push(warning.message) });
const other = new Client({ endpoints });
const stopped = (lock) => lock.signal.aborted || once(lock.signal, "abort");
const remove = (lock) => fetch(`${endpoints.split(",")[0]}/v3/kv/deleterange`, { method: "POST", body: `{"key":"${btoa(lock.key)}"}` });

// As in a service, the event loop is never empty.
const server = createServer().listen(0, "127.0.0.1");

await {
  async sigterm() {
    const closed = once(process, "SIGTERM").then(() => client.close());
    await client.withLock(name, async (lock) => {
      process.kill(process.pid, "SIGTERM");
      await closed;
      ok(lock.signal.aborted && lock.isLost && lock.remainingMs > 0);
      equal(await other.tryLock(name), null);
    });
    await (await other.tryLock(name)).release();
  },
  async unreleased() {
    const [leadership, lock] = [await client.campaign(name, "me"), await client.lock(name, { ttlMs: 3000 })];
    await Promise.all([client.close(), new Promise((resolve) => leadership.onLost(resolve))]);
    equal((await other.leader(name)).value, "me");
    ok(warnings[0].includes("left to expire") && warnings[1].includes("stays held") && lock.signal.aborted);
    equal(await other.tryLock(name, { waitMs: 5000 }), null);
    await lock.release();
    await (await other.tryLock(name)).release();
  },
  async resumed() {
    // Only the close remains, so the event loop becomes empty. The work continues after that.
    server.unref();
    const own = new Client({ endpoints });
    const lock = await own.lock(name);
    await own.close();
    equal(await other.tryLock(name, { waitMs: 500 }), null);
    await lock.release();
  },
  async loss() {
    await rejects(client.withLock(name, (lock) => remove(lock).then(() => stopped(lock))), LockLostError);
    await rejects(client.withLock(name, () => JSON.parse("")), SyntaxError);
    equal(await client.withLock(name, () => 7), 7);
  },
  async leader() {
    const rounds = [() => JSON.parse(""), (leadership) => remove(leadership).then(() => stopped(leadership)), () => "done"];
    await client.runAsLeader(name, (leadership) => rounds.shift()(leadership));
    deepEqual([rounds.length, warnings.length, await other.leader(name)], [0, 2, null]);
  },
  async cancellations() {
    const attempts = Array.from({ length: 200 }, (_, ms) => client.withLock(name, () => 1, { signal: AbortSignal.timeout(ms) }));
    await Promise.allSettled(attempts);
    await (await other.tryLock(name, { waitMs: 10_000 })).release();
  },
  async sizes() {
    const [names, value] = [Array.from({ length: 130 }, (_, index) => `${name}-${index}`.padEnd(255, "€")), "ä".repeat(2048)];
    const held = [await client.lock(names[0]), ...(await Promise.all(names.map((one) => client.campaign(one, value))))];
    equal((await other.leader(names[0])).value, value);
    await Promise.all(held.map((lock) => lock.release()));
  },
  async input() {
    await rejects(client.lock(), /cannot be a name/);
    throws(() => new Client({ endpoints: undefined }), /endpoints is empty/);
    throws(() => new Client({ endpoints, ttlMs: 15 }), /ttlMs is 15; give a number of milliseconds/);
    await rejects(client.lock("locks/a"), /leave it out/);
    await rejects(client.lock("a".repeat(256)), /name: is longer/);
    await rejects(client.campaign(name, "ä".repeat(2049)), /value: is longer/);
    await rejects(client.withLock(name, {}, () => 1), /must be the work/);
    await rejects(client.runAsLeader(name, () => 1, { priority: 0.5 }), /whole number/);
    await rejects(client.withLock(name, async function* () {}), /generator/);
    await rejects(client.withLock(name, () => other.withLock(name, () => 1, { waitMs: 1 })), LockBusyError);
    await rejects(client.register(name, { address: "a", metadata: { token: 1n } }), /BigInt/);
    await rejects(client.register(name, { address: "" }), /address/);
  },
}[process.argv[2]]();
await Promise.all([client.close(), other.close()]);
server.close();
