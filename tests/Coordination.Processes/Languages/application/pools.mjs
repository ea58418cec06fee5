// The commands that worker threads and forks start for a lock in Node.
import { deepEqual, equal, match, ok, rejects, throws } from "node:assert/strict";
import { exec, spawn } from "node:child_process";
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { Client } from "coordination-client";
import {
  assertHeldUntil, client, connected, endpoints, name, other, remove, runCase, script, server, stopped, using, warnings,
} from "./cases.mjs";
import { awaitSearch, outside, startFork, startThread, titled, WORKER } from "./processes.mjs";

await runCase({
  /** A pool is older than the first lock, and ends its worker when the signal aborts. */
  async pool() {
    const program = `require("node:worker_threads").parentPort.on("message", require("node:child_process").exec)`;
    const [worker, stop] = [new Worker(program, { eval: true }), new AbortController()];
    const call = client.withLock(name, ({ signal }) => new Promise((resolve) => {
      signal.addEventListener("abort", () => resolve(void worker.terminate()));
      worker.postMessage(script('trap "" TERM;'));
    }), { signal: stop.signal });
    const connection = await connected();
    stop.abort();
    await assertHeldUntil(call, () => connection.end());

    // The function itself waits for the end of its pool.
    let child;
    const waited = client.withLock(name, () => {
      child = spawn(process.execPath, ["-e", WORKER], { stdio: [0, 1, 2, "ipc"] });
      child.send({ command: script('trap "" TERM;') });
      return once(child, "exit");
    });
    const left = await connected();
    child.send("exit");
    await assertHeldUntil(waited, () => left.end());
  },

  /** A fork is older than the lock, whose listener kills it. */
  async forks() {
    const [fork, cancel] = [startFork(), new AbortController()];
    const call = client.withLock(name, ({ signal }) => new Promise((resolve) => {
      signal.addEventListener("abort", () => resolve(fork.terminate()));
      fork.postMessage({ command: script('trap "" TERM;') });
    }), cancel);
    const connection = await connected();
    cancel.abort();
    await assertHeldUntil(call, () => connection.end());

    // execa reports a cancellation with its own error.
    const stop = new AbortController();
    await client.runAsLeader(name, ({ signal }) => (stop.abort(), Promise.reject(new Error("execa", { cause: signal.reason }))), stop);
    ok(!warnings.some((warning) => warning.includes("execa")));
  },

  /** The commands of a tracked thread end at a loss, also without `lock.env`. Those of another thread stay. */
  async thread() {
    const [before, lock] = [startThread(), await client.campaign(name, "me")];
    const [tracked, after] = [lock.track(startThread()), startThread()];
    const start = (worker) => (worker.postMessage({ command: script() }), connected());
    const [own, ...foreign] = [await start(tracked), await start(before), await start(after)];
    await Promise.all([once(own, "close"), remove(lock)]);
    await Promise.all([tracked.terminate(), lock.release()]);
    ok(foreign.every((connection) => !connection.readableEnded));
    await Promise.all(foreign.map((connection) => once(connection.end(), "close")));
    await Promise.all([before.terminate(), after.terminate()]);
  },

  /** The workers are older than the lock, and the function fails when its task does. */
  async environment() {
    const stubbornly = script('trap "" TERM;');
    const fail = (lock, worker, task) => new Promise((_, reject) => {
      worker.postMessage({ ...task, env: lock.env });
      server.once("timeout", () => reject(new Error("timeout")));
    });
    const scopes = [
      (work) => client.withLock(name, work), (work) => client.withLock(name, (lock) => lock.track(work(lock)).catch(() => {})),
      async (work) => using(await client.lock(name), work),
    ];
    const ends = [() => {}, (worker) => worker.postMessage("kill"), (worker) => worker.terminate(), (worker) => worker.postMessage("exit")];
    for (const [index, end] of ends.entries()) {
      for (const worker of [startThread(), startFork()]) {
        const call = scopes[index % 3]((lock) => fail(lock, worker, { command: stubbornly, detached: index === 2 })).catch(() => {});
        const connection = await connected();
        await end(worker);
        server.emit("timeout");
        await assertHeldUntil(call, () => connection.end());
        await worker.terminate();
      }
    }

    ok(warnings.some((warning) => warning.endsWith("waits for the processes with its env")));

    // Only the lock's own command gets SIGTERM: at a loss, and after the work.
    const worker = startThread();
    const [held, neighbour] = [await client.lock(name), await client.lock(`${name}-2`)];
    const start = (env) => (worker.postMessage({ command: script(), env }), connected());
    const [own, foreign, plain] = [await start(held.env), await start(neighbour.env), await start(undefined)];
    held.track(once(server, "done"));
    await Promise.all([once(own, "close"), remove(held)]);

    // A task that was queued starts its command long after the loss.
    const late = held.env;
    equal(await other.tryLock(`${name}-2`, { waitMs: 300 }), null);
    worker.postMessage({ command: "exec sleep 600", env: late, isReported: true });
    match((await once(worker, "message"))[0], /SIGTERM|SIGKILL/);
    server.emit("done");
    await held.release();
    ok(!foreign.readableEnded);
    await Promise.all([once(foreign, "close"), neighbour.release()]);
    ok(!plain.readableEnded);
    throws(() => neighbour.env, /already released/);
    await Promise.all([once(plain.end(), "close"), worker.terminate()]);
  },

  /** The client ends a command that blocks a terminated thread, and explains the failure of one that it has stopped. */
  async blocked() {
    const program = `require("node:worker_threads").parentPort.on("message", (task) =>
      require("node:child_process").execSync(task.command, task))`;
    const start = async (lock) => {
      const worker = new Worker(program, { eval: true });
      worker.postMessage({ command: script(), env: lock.env, stdio: "ignore" });
      return { worker, failed: once(worker, "error"), closed: once(await connected(), "close") };
    };
    const failAt = (stop) => async (lock) => {
      const { failed, closed } = await start(lock);
      throw (await Promise.all([failed, closed, stop(lock)]))[0][0];
    };
    await client.withLock(name, async (lock) => void (await start(lock)).worker.terminate());
    await rejects(
      client.withLock(name, failAt(remove)), (error) => error.name === "LockLostError" && /Command failed/.test(error.cause.message));

    const [cancel, resign] = [new AbortController(), new AbortController()];
    await rejects(client.withLock(name, failAt(() => cancel.abort()), cancel), (error) => error === cancel.signal.reason);
    await client.runAsLeader(name, failAt(() => resign.abort()), resign);
    ok(!warnings.some((warning) => warning.includes("failed")));
    await (await other.tryLock(name)).release();
  },

  /** A queued task starts its command while that of another task cleans up. */
  async queued() {
    const [worker, lock] = [startThread(), await client.lock(name, { lockDelayMs: 600_000 })];
    const { env } = lock;
    lock.track(once(server, "done"));
    const socket = `/dev/tcp/127.0.0.1/${server.address().port}`;
    worker.postMessage({ command: `exec bash -c "trap 'cat <>${socket} >&0; exit' TERM; cat <${socket}"`, env });
    await connected();
    const [cleanup] = await Promise.all([connected(), remove(lock)]);
    worker.postMessage({ command: "exec sleep 600", env, isReported: true });
    equal((await once(worker, "message"))[0], "SIGTERM");

    // The cleanup continues. It returns what the test sends.
    cleanup.on("error", () => {}).write("alive");
    equal(`${(await Promise.race([once(cleanup, "data"), once(cleanup, "close")]))[0]}`, "alive");
    server.emit("done");
    await Promise.all([once(cleanup.end(), "close"), lock.release(), worker.terminate()]);
  },

  /** A lost lock has neither a scope nor a job. A later step uses the variables that an earlier one has read. */
  async steps() {
    const [worker, lock] = [startThread(), await client.lock(name)];
    const { env } = lock;
    await Promise.all([stopped(lock), remove(lock)]);
    await client.withLock(`${name}-2`, async () => equal(await other.tryLock(`${name}-2`, { waitMs: 500 }), null));
    worker.postMessage({ command: "exec sleep 600", env, isReported: true });
    match((await once(worker, "message"))[0], /SIGTERM|SIGKILL/);
    await Promise.all([lock.release(), worker.terminate()]);
  },

  /** A worker sees the loss, and starts no further command. */
  async late() {
    const worker = new Worker(`
      const { isLockLost } = require("coordination-client");
      const { exec, execSync } = require("node:child_process");
      const port = require("node:worker_threads").parentPort;
      const tryStart = (start, env) => Promise.try(start, "true", { env }).then(() => "started", (error) => error.name);
      const tryAll = (env) => Promise.all([isLockLost(env), tryStart(require("node:util").promisify(exec), env), tryStart(execSync, env)]);
      port.on("message", async (env) => port.postMessage(await tryAll(env)));`, { eval: true });
    const ask = async (env) => (worker.postMessage(env), (await once(worker, "message"))[0]);
    for (const end of [(lock) => Promise.all([stopped(lock), remove(lock)]), (lock) => lock.release()]) {
      const lock = await client.lock(name);
      const { env } = lock;
      deepEqual(await ask(env), [false, "started", "started"]);
      await end(lock);
      deepEqual(await ask(env), [true, "LockLostError", "LockLostError"]);
      deepEqual(await ask({ ...process.env }), [false, "started", "started"]);
      await lock.release();
    }

    await worker.terminate();
  },

  /** A program clears its environment, or overwrites it with its title. At a loss it ends, but not at the release of another lock. */
  async opaque() {
    for (const [worker, command] of [[startThread(), titled()], [startFork(), titled()], [startThread(), `exec env -i ${script()}`]]) {
      const [lock, neighbour] = [await client.lock(name), await client.lock(`${name}-2`)];
      ok(neighbour.env);
      worker.postMessage({ command, env: lock.env });
      const connection = await connected();
      await neighbour.release();
      ok(!connection.readableEnded);
      await Promise.all([once(connection, "close"), remove(lock)]);
      await Promise.all([lock.release(), worker.terminate()]);
    }
  },

  /** A worker dies, and leaves a command that hides its mark. */
  async orphaned() {
    for (const worker of [startThread(), startFork()]) {
      const connection = await client.withLock(name, async ({ env }) => {
        worker.postMessage({ command: titled(), env });
        const started = await connected();
        await awaitSearch();
        await outside(() => worker.terminate());
        return started;
      });
      ok(connection.readableEnded);
    }
  },

  /** A fork gets its task inside a lock, which is removed. It stays only if it can serve another lock, and is no script of execa. */
  async lazy() {
    for (const [hasNeighbour, options] of [[true, {}], [false, {}], [true, { forceKillAfterDelay: 5000 }]]) {
      const neighbour = hasNeighbour && (await client.campaign(`${name}-2`, "me"));
      const lock = await client.lock(name);
      const worker = startFork(options);
      worker.postMessage({ command: script() });
      const connection = await connected();
      await Promise.all([stopped(lock), remove(lock)]);
      await lock.release();
      equal(connection.readableEnded, !hasNeighbour || "forceKillAfterDelay" in options);
      connection.end();
      await Promise.all([worker.terminate(), neighbour && neighbour.release()]);
    }
  },

  /** A worker that imports the package identifies a command that hides its mark. Other such commands stay at a loss. */
  async recorded() {
    const worker = new Worker(`require("coordination-client"); ${WORKER}`, { eval: true });
    const start = (env) => (worker.postMessage({ command: titled(), env }), connected());
    let own;
    await rejects(client.withLock(name, async ({ env }) => {
      own = await start(env);
      throw new Error("sibling");
    }), /sibling/);
    ok(own.readableEnded);

    const [lock, neighbour] = [await client.lock(name), await client.lock(`${name}-2`)];
    const [lost, ...others] = [await start(lock.env), await start(neighbour.env), await start(undefined)];
    await Promise.all([once(lost, "close"), remove(lock)]);
    await lock.release();
    ok(others.every((one) => !one.readableEnded));
    await Promise.all(others.map((one) => once(one.end(), "close")));
    await Promise.all([neighbour.release(), worker.terminate()]);
  },

  /** After a success, the end of a pipeline finishes under the lock, also in another session. */
  async pipeline() {
    const [worker, patient] = [startThread(), new Client({ endpoints, stopTimeoutMs: 600_000 })];
    const command = `(${script()}) > /dev/null 2>&1 & exit 0`;
    const inWorker = (text) => ({ env }) => worker.postMessage({ command: text, env });
    for (const start of [inWorker(command), inWorker(`setsid --fork ${script()}`), () => once(exec(command), "exit")]) {
      const connecting = connected();
      const [call, connection] = [patient.withLock(name, (lock) => Promise.all([start(lock), connecting])), await connecting];
      await assertHeldUntil(call, () => (ok(!connection.readableEnded), connection.end()));
    }

    await Promise.all([worker.terminate(), patient.close()]);
  },
});
