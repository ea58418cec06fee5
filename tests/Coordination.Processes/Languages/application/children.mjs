// The child processes and worker threads of a lock's work in Node.
import { deepEqual, equal, ok, rejects, throws } from "node:assert/strict";
import { exec, execFile, spawn } from "node:child_process";
import { on, once, setMaxListeners } from "node:events";
import fs, { mkdtempSync, rmSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir, uptime } from "node:os";
import { promisify } from "node:util";
import { Worker } from "node:worker_threads";
import { Client } from "coordination-client";
import {
  assertHeldUntil, client, connected, endpoints, name, other, remove, runCase, runProgram, script, server, stopped, using, warnings,
} from "./cases.mjs";

const run = ({ signal }, command = script()) => promisify(execFile)("sh", ["-c", command], { signal });
const stubborn = (lock) => run(lock, script("trap \"\" TERM;"));

// The worker of a pool, as a thread and as a fork.
const WORKER = `
  const port = require("node:worker_threads").parentPort ?? process;
  let child;
  port.on("message", (task) => {
    if (task === "exit") process.exit();
    if (task === "kill") return child.kill();
    child = require("node:child_process").spawn(task.command, { ...task, shell: true, stdio: "ignore" });
    child.on("exit", (code, signal) => task.isReported && port.postMessage(signal));
  });`;
const startThread = () => new Worker(WORKER, { eval: true });
function startFork() {
  const fork = spawn(process.execPath, ["-e", WORKER], { stdio: [0, 1, 2, "ipc"] });
  const exited = once(fork, "exit");
  return { postMessage: (task) => fork.send(task), terminate: () => (fork.kill(), exited) };
}

await runCase({
  async cancelled() {
    const killLater = (lock, child) => once(lock.signal, "abort").then(() => child.kill());
    const unscoped = async (own) => {
      const lock = await own.lock(name);
      await stubborn(lock).finally(() => lock.release());
    };
    const releaseAtAbort = (lock) => {
      lock.signal.addEventListener("abort", () => lock.release());
      return stubborn(lock).finally(() => lock.release());
    };
    const nested = (own, choose) => own.withLock(`${name}-outer`, (outer) => own.withLock(name, (lock) => stubborn(choose(outer, lock))));
    const probed = (lock) => {
      const call = stubborn(lock);
      call.child.kill(0);
      return call;
    };
    const group = (lock) => {
      const { pid } = lock.track(spawn(script('trap "" TERM;'), { shell: true, detached: true }));
      lock.signal.addEventListener("abort", () => process.kill(-pid));
    };
    const thread = (lock, stop) => {
      const program = `require("node:child_process").exec(${JSON.stringify(script('trap "" TERM;'))});
        require("node:worker_threads").parentPort.on("message", () => process.exit());`;
      const worker = new Worker(program, { eval: true });
      lock.signal.addEventListener("abort", () => worker[stop](0));
      return worker;
    };
    const hangUp = ({ signal }) => once(spawn(script('trap "" TERM;'), { shell: true, signal, killSignal: "SIGHUP" }), "exit");
    for (const start of [
      ...["terminate", "postMessage"].map((stop) => (own) => own.withLock(name, (lock) => void lock.track(thread(lock, stop)))),
      (own) => own.withLock(name, (lock) => lock.track(() => once(thread(lock, "terminate"), "exit"))),
      (own) => own.withLock(name, hangUp),
      (own) => own.withLock(name, releaseAtAbort), async (own) => releaseAtAbort(await own.lock(name)),
      (own) => nested(own, (outer, lock) => ({ signal: AbortSignal.any([outer.signal, lock.signal]) })),
      (own) => nested(own, (outer) => outer), (own) => own.withLock(name, probed), (own) => own.withLock(name, group),
      (own) => own.withLock(name, stubborn), unscoped, async (own) => using(await own.lock(name), stubborn),
      (own) => own.withLock(name, (lock) => killLater(lock, spawn(script('trap "" TERM;'), { shell: true }))),
      (own) => own.withLock(name, (lock) => Promise.race([lock.track(promisify(exec)(script())), stopped(lock)])),
    ]) {
      const own = new Client({ endpoints, stopTimeoutMs: 50, onWarning: (warning) => warnings.push(warning.message) });
      const [call, child] = [start(own).catch(() => {}), await connected()];
      await own.close();
      await assertHeldUntil(call, () => child.end());
    }

    ok(warnings.some((warning) => /waits for the process sh/.test(warning)));
  },
  async options() {
    // The work uses only the signal in its options, or starts a command after the signal and then kills it.
    for (const isLate of [false, true]) {
      const [stop, early] = [new AbortController(), new AbortController()];
      const work = async () => {
        early.abort();
        await new Promise((resolve) => setTimeout(resolve));
        await stubborn(stop);
      };
      const [call, child] = [client.withLock(name, work, { signal: (isLate ? early : stop).signal }).catch(() => {}), await connected()];
      stop.abort();
      await assertHeldUntil(call, () => child.end());
    }

    // A leader's command gets a grace period.
    const [resign, grace] = [new AbortController(), new AbortController()];
    const [leading, command] = [client.runAsLeader(name, () => stubborn(grace), { signal: resign.signal }), await connected()];
    resign.abort();
    ok(await other.leader(name));
    grace.abort();
    await rejects(other.campaign(name, "next", { signal: AbortSignal.timeout(250) }), { name: "TimeoutError" });
    await Promise.all([leading, command.end()]);
  },
  async bystanders() {
    // The program's other processes keep no cancelled lock.
    const leadership = await client.campaign(name, "me");
    const [unrelated, bystander] = [spawn(`trap "" TERM; ${script()}`, { shell: true }), await connected()];
    unrelated.kill();
    await Promise.all([remove(leadership), stopped(leadership)]);
    await leadership.release();
    await Promise.all([once(bystander, "close"), bystander.end()]);

    // Another worker ends after the cancellation. Its command must get no signal.
    const idle = "require('node:worker_threads').parentPort.on('message', () => process.exit())";
    const neighbour = new Worker(`require("node:child_process").exec(${JSON.stringify(script())}); ${idle}`, { eval: true });
    const [spared, cancel] = [await connected(), new AbortController()];

    // Start times have a precision of 10 ms.
    for (const begin = uptime(); uptime() < begin + 0.05; await other.holder(name));
    const terminated = once(cancel.signal, "abort").then(() => neighbour.terminate());
    const { call: withWorker } = await new Promise((resolve) => {
      const call = client.withLock(name, async (lock) => {
        const worker = lock.track(new Worker(idle, { eval: true }));
        cancel.abort();
        await terminated;
        await worker.terminate();
        resolve({ call });
      }, { signal: cancel.signal });
    });
    await withWorker;
    ok(!spared.readableEnded);
    await once(spared.end(), "close");

    // A signal that does not end a helper keeps no lock.
    const helper = spawn("sleep", ["600"]);
    await client.withLock(name, ({ signal }) => signal.addEventListener("abort", () => helper.kill("SIGCONT")));
    helper.kill();
  },
  async shells() {
    // A tracked shell starts a command after its kill, or its group is killed without a cancellation.
    for (const isGroup of [false, true]) {
      const command = `${isGroup ? "" : 'trap "" TERM;'} echo; read line; (${script('trap "" TERM;')}) & read line`;
      const shell = spawn(command, { shell: true, detached: true });
      await once(shell.stdout, "data");
      const { call } = await new Promise((resolve) => {
        const held = client.withLock(name, (lock) => void resolve({ call: held, job: lock.track(shell) }));
      });
      void (isGroup || shell.kill());
      shell.stdin.write("\n");
      const child = await connected();
      equal(await other.tryLock(name, { waitMs: 250 }), null);
      void (isGroup ? process.kill(-shell.pid) : shell.stdin.end());
      await assertHeldUntil(call, () => child.end());
    }
  },
  async unreferenced() {
    // After a close, the event loop is empty although a child runs. The lock must be left to expire.
    const [connection] = await Promise.all([connected(), runProgram(`
      import { spawn } from "node:child_process";
      const client = new Client({ endpoints: "${endpoints}", ttlMs: 600_000 });
      await client.lock("${name}-unref");
      spawn(${JSON.stringify(script())}, { shell: true, stdio: "ignore" }).unref();
      await (async () => void (await client.close()))();`)]);
    equal(await other.tryLock(`${name}-unref`), null);
    await Promise.all([once(connection, "close"), connection.end()]);
  },
  async successors() {
    // After a loss, the client terminates what the killed shell has left, and the next work follows its end.
    const drain = ({ signal }) => new Promise((end) => spawn(script(), { shell: true, signal }).on("error", () => {}).on("close", end));
    const counts = [];
    await client.runAsLeader(name, async (leadership) => {
      const start = [run, drain][counts.push(await promisify(server.getConnections).call(server)) - 1];
      await (start && Promise.all([start(leadership), connected().then(() => remove(leadership))]));
    });
    deepEqual(counts, [0, 0, 0]);

    // It does the same at a stop.
    for (const work of [run, drain]) {
      const stop = new AbortController();
      await Promise.all([client.runAsLeader(name, work, { signal: stop.signal }), connected().then(() => stop.abort())]);
      equal(await other.leader(name), null);
    }
  },

  /** A command ends by a timeout or by another program, and leaves its child behind. */
  async interrupted() {
    const command = script('trap "" TERM;');
    const flowless = async (work) => using(await client.lock(name), work);
    const scoped = (work) => client.withLock(name, work);
    const hangUp = (child) => child.kill("SIGHUP");
    const fromOutside = (child) => process.kill(child.pid, "SIGKILL");
    const ended = (child) => once(child, "exit");
    for (const [hold, start, stop] of [
      [scoped, () => exec(command), (child) => child.kill()], [scoped, () => exec(command), fromOutside],
      [flowless, ({ signal }) => exec(command, { signal }), hangUp],
      [flowless, ({ signal }) => exec(command, { signal: AbortSignal.any([signal, new AbortController().signal]) }), hangUp],
      [flowless, ({ signal }) => spawn(command, { shell: true, cancelSignal: signal }), fromOutside],
      [flowless, (lock) => lock.track(exec(command)), fromOutside], [flowless, (lock) => lock.track(exec(command)), hangUp],
      [scoped, () => exec(`trap "exit 1" HUP; (${command}) & wait`), hangUp],
      [scoped, () => exec(`(${command}) & read line; exit 1`), (child) => child.stdin.end()],
      [scoped, () => exec(`env -i ${command}`), (child) => child.kill()],
    ]) {
      let child;
      const [call, connection] = [hold((lock) => ended((child = start(lock)))), await connected()];
      stop(child);
      await assertHeldUntil(call, () => connection.end());
    }

    // The kill of a group has reached the descendants, so their cleanup gets no signal.
    const patient = new Client({ endpoints, stopTimeoutMs: 600_000 });
    let group;
    const cleanup = `(cleanup() { ${script()}; }; trap cleanup TERM; (echo; exec sleep 600) & wait); true`;
    const stopping = patient.withLock(name, () => ended((group = spawn(cleanup, { shell: true, detached: true }))));
    while (!group) {
      await other.holder(name);
    }

    await once(group.stdout, "data");
    const [cleaning] = await Promise.all([connected(), process.kill(-group.pid)]);
    await assertHeldUntil(stopping, () => cleaning.end());
    await patient.close();

    // A process is also a promise, as in execa. Its failure must not end the program.
    await client.withLock(name, (lock) => {
      const promise = Promise.reject(new Error("unread"));
      lock.track(Object.assign(spawn("true"), { then: promise.then.bind(promise) }));
    });
    ok(warnings.some((warning) => warning.endsWith("unread")));

    // SIGKILL reaches the descendants too, also after the exit of their shell.
    await client.withLock(name, async () => {
      const [child] = [exec(command), await connected()];
      await Promise.all([ended(child), child.kill()]);
      child.kill("SIGKILL");
    });
  },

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
    equal((await once(worker, "message"))[0], "SIGTERM");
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

  /** Nothing renews a lock after an exit, so its commands get SIGTERM. A detached and untracked one stays. */
  async survivors() {
    for (const [index, end] of ["process.exit()", "throw new Error('bug')", "client.close().then(() => process.exit())"].entries()) {
      const call = runProgram(`
        import { spawn } from "node:child_process";
        import { Worker } from "node:worker_threads";
        const client = new Client({ endpoints: "${endpoints}", stopTimeoutMs: 50 });
        const [command, options] = [${JSON.stringify(script())}, { shell: true, stdio: "ignore" }];
        const worker = new Worker(${JSON.stringify(WORKER)}, { eval: true, execArgv: [] });
        await client.withLock("${name}-${index}", (lock) => new Promise(() => {
          spawn(command, { ...options, detached: true });
          process.stdin.once("data", () => {
            spawn(command, options);
            lock.track(spawn(command, { ...options, detached: true }));
            worker.postMessage({ command, env: lock.env });
            process.stdin.once("data", () => { ${end}; });
          });
        }));`);
      const [service, ends] = [await connected(), []];
      call.child.stdin.write("start");
      for await (const [connection] of on(server, "connection")) {
        if (ends.push(once(connection.resume(), "close")) === 3) {
          break;
        }
      }

      call.child.stdin.write("end");
      await Promise.all([call.catch(() => {}), ...ends]);
      ok(!service.readableEnded);
      await once(service.end(), "close");
    }

    // The cleanup of a command that has its signal continues. It returns what the test sends.
    const socket = `/dev/tcp/127.0.0.1/${server.address().port}`;
    const command = `trap 'cat <>${socket} >&0; exit' TERM; cat <${socket}`;
    const call = runProgram(`
      import { spawn } from "node:child_process";
      const lock = await new Client({ endpoints: "${endpoints}" }).lock("${name}-cleanup");
      spawn("bash", ["-c", ${JSON.stringify(command)}], { env: lock.env, stdio: "ignore" });
      process.stdin.once("data", () => (lock.release(), process.stdin.once("data", () => process.exit())));`);
    await connected();
    const [cleanup] = await Promise.all([connected(), call.child.stdin.write("release")]);
    await Promise.all([call, call.child.stdin.write("exit")]);
    cleanup.on("error", () => {}).write("alive");
    equal(`${(await Promise.race([once(cleanup, "data"), once(cleanup, "close")]))[0]}`, "alive");
    await once(cleanup.end(), "close");
  },

  /** Locks that end together share their searches. One for each would block the renewals of all. */
  async crowd() {
    const [count, stop, { readdirSync }] = [60, new AbortController(), fs];
    let searches = 0;

    // A search is as slow as on a host with thousands of processes.
    const search = () => (searches++, Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100));
    fs.readdirSync = (path, ...rest) => (path === "/proc" && search(), readdirSync(path, ...rest));
    syncBuiltinESMExports();
    setMaxListeners(0, stop.signal);
    const calls = [];
    for (let index = 0; index < count; index++) {
      const work = (lock) => (index % 2 === 0 ? lock.env && stopped(lock) : run(lock, "exec sleep 600"));
      await new Promise((resolve) => calls.push(client.withLock(`${name}-${index}`, (lock) => (resolve(), work(lock)), stop)));
    }

    stop.abort();
    await Promise.allSettled(calls);
    ok(searches > 0 && searches < count / 2, `${searches} searches`);
  },

  /** A script gets its signal before its command. Otherwise it could run its next step. Their ids can have any order. */
  async order() {
    const [worker, signalled, { readdirSync }, { kill }] = [startThread(), [], fs, process];
    fs.readdirSync = (path, ...rest) => (path === "/proc" ? readdirSync(path).sort((a, b) => b - a) : readdirSync(path, ...rest));
    syncBuiltinESMExports();
    process.kill = (pid, signal) => (signalled.push(fs.readFileSync(`/proc/${pid}/comm`, "utf8").trim()), kill(pid, signal));
    await client.withLock(name, ({ env }) => (worker.postMessage({ command: script(), env }), connected()));
    equal(signalled[0], "sh");
    await worker.terminate();
  },

  /** A queued task starts its command while that of another task cleans up. */
  async queued() {
    const [worker, lock] = [startThread(), await client.lock(name)];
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

  /** The block of `await using` is work, like the function of `withLock`. Its caller is not. */
  async block() {
    const work = async () => {
      await using _ = await client.lock(name);
      const child = exec(script('trap "" TERM;'));
      await Promise.all([once(child, "exit"), once(server, "timeout").then(() => child.kill())]);
    };
    const [call, connection] = [work(), await connected()];
    const [foreign, foreignConnection] = [exec(script('trap "" TERM;')), await connected()];
    foreign.kill();
    server.emit("timeout");
    await assertHeldUntil(call, () => connection.end());
    await once(foreignConnection.end(), "close");
  },

  /** A shell runs its trap only after its command. A loss cannot wait for that, also if a cancellation precedes it. */
  async trapped() {
    for (const isCancelled of [false, true]) {
      const [stop, { promise: held, resolve }] = [new AbortController(), Promise.withResolvers()];
      const call = client.withLock(name, (lock) => (resolve(lock), run(lock, `trap exit TERM; ${script()}`)), stop);
      const [lock, connection] = await Promise.all([held, connected()]);
      if (isCancelled) {
        stop.abort();
        equal(await other.tryLock(name, { waitMs: 250 }), null);
        ok(!connection.readableEnded);
      }

      await Promise.all([once(connection, "close"), rejects(call), remove(lock)]);
    }
  },

  /** A lost lock has neither a scope nor a job. A later step uses the variables that an earlier one has read. */
  async steps() {
    const [worker, lock] = [startThread(), await client.lock(name)];
    const { env } = lock;
    await Promise.all([stopped(lock), remove(lock)]);
    await client.withLock(`${name}-2`, async () => equal(await other.tryLock(`${name}-2`, { waitMs: 500 }), null));
    worker.postMessage({ command: "exec sleep 600", env, isReported: true });
    equal((await once(worker, "message"))[0], "SIGTERM");
    await Promise.all([lock.release(), worker.terminate()]);
  },

  /** Threads run during an exit. The signal makes a task fail, and it tries another command. */
  async fallback() {
    const task = `
      const { execSync } = require("node:child_process");
      const { command, env } = require("node:worker_threads").workerData;
      try { execSync(command, { env, stdio: "ignore" }); } catch { execSync(command, { env, stdio: "ignore" }); }`;
    const call = runProgram(`
      import { read, readSync } from "node:fs";
      import { Worker } from "node:worker_threads";
      const { env } = await new Client({ endpoints: "${endpoints}" }).lock("${name}");
      new Worker(${JSON.stringify(task)}, { eval: true, execArgv: [], workerData: { command: ${JSON.stringify(script())}, env } });

      // The first pause of the exit lasts until the second command runs.
      Atomics.wait = () => readSync(0, Buffer.alloc(1));
      process.on("exit", Atomics.wait);
      read(0, () => process.exit());`);
    await connected();
    const [second] = await Promise.all([connected(), call.child.stdin.write("exit")]);
    await Promise.all([call, once(second, "close"), call.child.stdin.end()]);
  },

  /** A thread starts its first command during an exit. */
  async starting() {
    const call = runProgram(`
      import { readSync } from "node:fs";
      import { Worker } from "node:worker_threads";
      const { env } = await new Client({ endpoints: "${endpoints}" }).lock("${name}");
      const worker = new Worker(${JSON.stringify(WORKER)}, { eval: true, execArgv: [] });
      await new Promise((resolve) => worker.once("online", resolve));

      // The first pause of the exit lasts until the command runs.
      Atomics.wait = () => {
        Atomics.wait = () => {};
        worker.postMessage({ command: ${JSON.stringify(script())}, env });
        readSync(0, Buffer.alloc(1));
      };
      process.on("exit", () => Atomics.wait());
      process.exit();`);
    await Promise.all([call, once(await connected(), "close"), call.child.stdin.end()]);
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

  /** The function fails before its command has ended. */
  async abandoned() {
    const fail = (holder, start, stop) => holder.withLock(name, async () => {
      const [job, connection] = [start(), await connected()];
      stop(job);
      server.emit("failed", connection);
      throw new Error("timeout");
    });
    const patient = new Client({ endpoints, stopTimeoutMs: 600_000 });
    const group = () => spawn(script('trap "" TERM;'), { shell: true, detached: true });
    const [call, [connection]] = [fail(patient, group, ({ pid }) => process.kill(-pid)).catch(() => {}), await once(server, "failed")];
    await assertHeldUntil(call, () => connection.end());

    // A command that nothing has stopped continues.
    const [[left]] = await Promise.all([once(server, "failed"), rejects(fail(client, () => exec(script()), () => {}), /timeout/)]);
    ok(warnings.at(-1).endsWith("pass it to track"));
    await Promise.all([patient.close(), once(left.end(), "close")]);
  },

  /** The lock neither waits for these processes, nor signals them. */
  async spared() {
    const [connections, stop] = [[], new AbortController()];
    const keep = async () => connections.push(await connected());

    // A command starts a daemon, and is killed. Another leaves a process behind, and succeeds.
    await client.withLock(name, async () => {
      const child = exec(`setsid --fork ${script()}; echo; exec sleep 600`);
      await Promise.all([keep(), once(child.stdout, "data")]);
      await Promise.all([once(child, "exit"), child.kill()]);
    });
    await Promise.all([keep(), client.withLock(name, (lock) => void lock.track(exec(`(${script()}) & exit 0`)))]);

    // The program kills its own process in the turn of a cancellation.
    const { call, lock } = await new Promise((resolve) => {
      const held = client.withLock(name, (one) => (resolve({ call: held, lock: one }), stopped(one)), { signal: stop.signal });
    });
    const [unrelated] = [exec(script()), await keep()];
    stop.abort();
    unrelated.kill();
    await call;
    ok(lock.signal.aborted);

    // A close cancels two locks, and only one of them has a command.
    const own = new Client({ endpoints, stopTimeoutMs: 50, onWarning: () => {} });
    const [neighbour, connection] = [own.withLock(name, stubborn), await connected()];
    await own.withLock(`${name}-2`, () => own.close());
    await assertHeldUntil(neighbour, () => connection.end());

    ok(connections.every((one) => !one.closed && !one.readableEnded));
    await Promise.all(connections.map((one) => once(one.end(), "close")));
  },

  /** The restart after a crash takes over a lock only if no process of it can run. */
  async crash() {
    const options = { endpoints, sessionDirectory: mkdtempSync(`${tmpdir()}/sessions-`), ttlMs: 600_000 };
    const [connection] = await Promise.all([connected(), rejects(runProgram(`
      import { spawn } from "node:child_process";
      const client = new Client(${JSON.stringify(options)});
      (await client.lock("${name}")).track(spawn(${JSON.stringify(script())}, { shell: true, stdio: "ignore" }));
      (await client.lock("${name}-env")).env;
      await new Promise((resolve) => client.withLock("${name}-ended", () => new Promise(() => spawn("true").on("close", resolve))));
      process.kill(process.pid, "SIGKILL");`))]);
    const restarted = new Client(options);
    await restarted.withLock(`${name}-ended`, () => {});
    deepEqual([await restarted.tryLock(name), await restarted.tryLock(`${name}-env`)], [null, null]);
    await restarted.close();
    rmSync(options.sessionDirectory, { recursive: true, force: true });
    connection.end();
  },
});
