// The guard of Node, which ends the commands of a lock that is lost, or whose holder has ended.
import { deepEqual, equal, ok, rejects, throws } from "node:assert/strict";
import { exec, execSync, spawn } from "node:child_process";
import { on, once, setMaxListeners } from "node:events";
import fs, { mkdtempSync, rmSync } from "node:fs";
import { createRequire, syncBuiltinESMExports } from "node:module";
import os, { tmpdir } from "node:os";
import { promisify } from "node:util";
import { Client, isLockLost, LockLostError } from "coordination-client";
import {
  client, connected, endpoints, name, other, remove, runCase, runProgram, script, server, stopped, using, warnings,
} from "./cases.mjs";
import { assertCleans, cleaning, outside, run, startHolder, startThread, WORKER } from "./processes.mjs";

const load = (file) => createRequire(import.meta.url)(`./node_modules/coordination-client/dist/guard/${file}.js`);

await runCase({
  /** Commands that ignore SIGTERM end before the next holder starts, whatever has happened to their holder. */
  async expiry() {
    const spawned = 'spawn(command, { shell: true, stdio: "ignore" })';
    const detached = 'spawn(command, { shell: true, stdio: "ignore", detached: true })';
    const block = "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)";
    const search = `client.withLock("${name}-search", (other) => void other.env)`;
    const calls = [];
    for (const [index, [start, end]] of [
      [spawned, "process.exit()"], [spawned, "process.kill(process.pid)"], [detached, 'process.kill(0, "SIGKILL")'],
      [spawned, 'process.kill(0, "SIGSTOP")'], [spawned, block],
      ["thread().postMessage({ command, env: lock.env })", block], ["thread().postMessage({ command })", `${search}.then(process.exit)`],
      ['spawn(`(${command}) & exit 0`, { shell: true, stdio: "ignore" })', `${search}.then(process.exit)`],
      ['execSync(`(${command}) & exit 0`, { stdio: "ignore" })', `${search}.then(process.exit)`],
      [`process.execPath = "/deleted"; ${spawned}`, block], ["fork().send({ command })", block],
      ["fork().send({ command, env: lock.env })", 'process.kill(process.pid, "SIGKILL")'],
    ].entries()) {
      const holder = startHolder(`${name}-${index}`, script('trap "" TERM;'), start, end, { ttlMs: 10_000 });
      const connection = await connected();
      holder.stdin.write("end");
      calls.push(other.withLock(`${name}-${index}`, () => ok(connection.readableEnded, `${start}; ${end}`)).finally(() => holder.kill(9)));
    }

    await Promise.all(calls);
  },

  /** The guard leaves a command alone for longer than the TTL. At a loss, the lock delay is added to the time for its cleanup. */
  async renewed() {
    const lock = await client.lock(name, { ttlMs: 4000, lockDelayMs: 600_000 });
    exec(cleaning());
    const connection = await connected();
    equal(await other.tryLock(name, { waitMs: 6000 }), null);
    ok(!connection.readableEnded);
    const [cleanup] = await Promise.all([connected(), remove(lock)]);
    await assertCleans(cleanup);
    await lock.release();
  },

  /** At a loss, a command gets SIGKILL, and the next one does not start. A listener can clean up, as can the code after `campaign`. */
  async stubborn() {
    const cleanups = [];
    const clean = async () => (exec(script()), cleanups.push(await connected()));
    await rejects(client.withLock(name, async (lock) => {
      const failed = promisify(exec)(script('trap "" TERM;'));
      const cleaned = new Promise((resolve) => lock.onLost(() => resolve(clean())));
      await Promise.all([connected().then(() => remove(lock)), cleaned, rejects(failed)]);
      await rejects(promisify(exec)("true"), LockLostError);
      throws(() => execSync("true"), LockLostError);
      throws(() => lock.track(() => Promise.resolve()), LockLostError);
      await failed;
    }), (error) => error.name === "LockLostError" && /Command failed/.test(error.cause.message));

    await using(await client.campaign(name, "me"), async (leadership) => {
      await Promise.all([stopped(leadership), remove(leadership)]);
      await clean();
    });
    equal(cleanups.filter((one) => !one.readableEnded).length, 2);
    await Promise.all(cleanups.map((one) => once(one.end(), "close")));
  },

  /** The release of a lost lock waits for what a successful command has left. A command outside of the lock stays. */
  async leftovers() {
    for (const start of [exec, execSync]) {
      let left, foreign;
      await rejects(client.withLock(name, async (lock) => {
        start(`(${script('trap "" TERM;')}) > /dev/null 2>&1 & exit 0`);
        left = await connected();
        outside(() => exec(script()));
        foreign = await connected();
        await Promise.all([stopped(lock), remove(lock)]);
      }), LockLostError);
      ok(left.readableEnded && !foreign.readableEnded);
      await once(foreign.end(), "close");
    }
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

  /** A second SIGTERM would interrupt a cleanup. The first has gone to the process group, or comes from the lock's signal. */
  async once() {
    const start = 'spawn(command, { shell: true, stdio: "ignore", env: lock.env, signal: lock.signal }).on("error", () => {})';
    for (const [index, end] of ["process.kill(0)", "client.close()"].entries()) {
      const holder = startHolder(`${name}-${index}`, cleaning(), start, `guardHasStarted().then(() => ${end})`, { ttlMs: 600_000 });
      await connected();
      const [cleanup] = await Promise.all([connected(), holder.stdin.write("end")]);
      await assertCleans(cleanup);
      holder.kill(9);
    }
  },

  /** Nothing renews a lock after an exit, so its commands get SIGTERM. An unreferenced one stays. */
  async survivors() {
    for (const [index, end] of ["process.exit()", "throw new Error('bug')", "client.close().then(() => process.exit())"].entries()) {
      const call = runProgram(`
        import { spawn } from "node:child_process";
        import { Worker } from "node:worker_threads";
        const client = new Client({ endpoints: "${endpoints}", stopTimeoutMs: 50 });
        const [command, options] = [${JSON.stringify(script())}, { shell: true, stdio: "ignore" }];
        const worker = new Worker(${JSON.stringify(WORKER)}, { eval: true, execArgv: [] });
        await client.withLock("${name}-${index}", (lock) => new Promise(() => {
          spawn(command, { ...options, detached: true }).unref();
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
      const lock = await new Client({ endpoints: "${endpoints}", stopTimeoutMs: 50 }).lock("${name}-cleanup");
      spawn("bash", ["-c", ${JSON.stringify(command)}], { env: lock.env, stdio: "ignore" });
      process.stdin.once("data", () => (lock.release(), process.stdin.once("data", () => process.exit())));`);
    await connected();
    const [cleanup] = await Promise.all([connected(), call.child.stdin.write("release")]);
    await Promise.all([call, call.child.stdin.write("exit")]);
    cleanup.on("error", () => {}).write("alive");
    equal(`${(await Promise.race([once(cleanup, "data"), once(cleanup, "close")]))[0]}`, "alive");
    await once(cleanup.end(), "close");
  },

  /** The processes of other work survive the holder, also if a lock has a command, a fork or a thread. */
  async unrelated() {
    const spawned = 'spawn(command, { shell: true, stdio: "ignore" })';
    const cases = [spawned, 'execSync(command, { stdio: "ignore" })', "fork().send({ command })", "thread().postMessage({ command })"];
    for (const [index, unrelated] of cases.entries()) {
      const start = `fork().send({ command: "true" }); thread(); ${spawned}`;
      const holder = startHolder(`${name}-${index}`, script(), start, `outside(() => ${unrelated})`, { ttlMs: 600_000 });
      const own = await connected();
      const [foreign] = await Promise.all([connected(), holder.stdin.write("start")]);
      await Promise.all([once(own, "close"), holder.kill(9)]);
      equal(await other.tryLock(`${name}-${index}`, { waitMs: 250 }), null);
      ok(!foreign.readableEnded, unrelated);
      await once(foreign.end(), "close");
    }
  },

  /** The holder dies before its guard has started. */
  async early() {
    const folder = mkdtempSync(`${tmpdir()}/guard-`);
    const slowNode = `#!/bin/sh\nwhile kill -0 "$3"; do sleep 0.02; done; exec "${process.execPath}" "$@"`;
    fs.writeFileSync(`${folder}/node`, slowNode, { mode: 0o700 });
    const start = `process.execPath = "${folder}/node"; execSync("(" + command + ") & exit 0", { stdio: "ignore" })`;
    const holder = startHolder(name, script(), start, "process.kill(process.pid, 9)", { ttlMs: 600_000 });
    await Promise.all([once(await connected(), "close"), holder.stdin.write("end")]);
    rmSync(folder, { recursive: true });
  },

  /** When a holder dies, Linux moves its children from thread to thread. They do not become the commands of those threads. */
  async dying() {
    const [{ Table }, { readFileSync }] = [load("table"), fs];
    const [child, table] = [spawn("sleep", ["600"]), new Table(process.pid)];
    deepEqual(table.findStartedBy(process.pid), [child.pid]);
    const asExiting = (status) => status.replace(/(\) (?:\S+ ){6})\d+/, "$14");
    fs.readFileSync = (path, ...rest) => (path === `/proc/${process.pid}/stat` ? asExiting : String)(readFileSync(path, ...rest));
    deepEqual(table.findStartedBy(process.pid), []);
    fs.readFileSync = readFileSync;
    child.kill();
  },

  /** A thread starts its first command during an exit. */
  async starting() {
    const call = runProgram(`
      import { readSync } from "node:fs";
      import { Worker } from "node:worker_threads";
      const { env } = await new Client({ endpoints: "${endpoints}" }).lock("${name}");
      const worker = new Worker(${JSON.stringify(WORKER)}, { eval: true, execArgv: [] });
      await new Promise((resolve) => worker.once("online", resolve));
      process.on("exit", () => {
        worker.postMessage({ command: ${JSON.stringify(script())}, env });
        readSync(0, Buffer.alloc(1));
      });
      process.exit();`);
    await Promise.all([call, once(await connected(), "close"), call.child.stdin.end()]);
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

      // After this, the guard has seen that the command has left nothing.
      await client.withLock("${name}-search", (lock) => void lock.env);
      process.kill(process.pid, "SIGKILL");`))]);
    const restarted = new Client(options);
    await restarted.withLock(`${name}-ended`, () => {});
    deepEqual([await restarted.tryLock(name), await restarted.tryLock(`${name}-env`)], [null, null]);
    await restarted.close();
    rmSync(options.sessionDirectory, { recursive: true, force: true });
    connection.end();
  },

  /** A guard that was killed is replaced. */
  async replaced() {
    const kill = "guardHasStarted().then((pid) => process.kill(pid, 9)).then(guardHasStarted).then(() => process.kill(process.pid, 9))";
    const holder = startHolder(name, script(), 'spawn(command, { shell: true, stdio: "ignore" })', kill, { ttlMs: 600_000 });
    await Promise.all([once(await connected(), "close"), holder.stdin.write("end")]);
  },

  /** Without a process for the guard, commands still end at a loss and at an exit. */
  async inside() {
    for (const [index, cause] of ["process.pkg = {}", 'process.execPath = "/bin/false"', 'process.execPath = "/"'].entries()) {
      const start = `${cause}; spawn(command, { shell: true, stdio: "ignore" })`;
      const holder = startHolder(`${name}-${index}`, script(), start, index === 0 ? "process.exit()" : "remove(lock)", { ttlMs: 600_000 });
      await Promise.all([once(await connected(), "close"), holder.stdin.write("end")]);
      holder.kill(9);
    }
  },

  /** The holder does not search for processes. That would block the renewals of all its locks. */
  async crowd() {
    const [count, stop, { readdirSync }] = [60, new AbortController(), fs];
    let searches = 0;
    fs.readdirSync = (path, ...rest) => ((searches += path === "/proc"), readdirSync(path, ...rest));
    syncBuiltinESMExports();
    setMaxListeners(0, stop.signal);
    const calls = [];
    for (let index = 0; index < count; index++) {
      const work = (lock) => (index % 2 === 0 ? lock.env && stopped(lock) : run(lock, "exec sleep 600"));
      await new Promise((resolve) => calls.push(client.withLock(`${name}-${index}`, (lock) => (resolve(), work(lock)), stop)));
    }

    stop.abort();
    await Promise.allSettled(calls);
    equal(searches, 0);
  },

  /** A script gets its signal before its command. Otherwise it could run its next step. Their ids can have any order. */
  async order() {
    // As in a single executable, the guard runs in this process.
    process.pkg = {};
    const [worker, signalled, { readdirSync }, { kill }] = [startThread(), [], fs, process];
    fs.readdirSync = (path, ...rest) => (path === "/proc" ? readdirSync(path).sort((a, b) => b - a) : readdirSync(path, ...rest));
    syncBuiltinESMExports();
    process.kill = (pid, signal) => (signalled.push(fs.readFileSync(`/proc/${pid}/comm`, "utf8").trim()), kill(pid, signal));
    await client.withLock(name, ({ env }) => (worker.postMessage({ command: script(), env }), connected()));
    equal(signalled[0], "sh");
    await worker.terminate();
  },

  /** An old process dies during a search, and nothing reaps it. */
  async zombie() {
    const [{ Group }, { Table }, { readStatus }] = ["group", "table", "processes"].map(load);
    const { pid } = spawn("sleep", ["600"], { env: { ...process.env, COORDINATION_MARK_old: "1" } });
    const table = new Table(process.pid);
    const group = new Group({ id: 1, mark: "COORDINATION_MARK_old", since: 0, holds: [], isAwaited: true });
    while (!table.all.some((entry) => entry.pid === pid && entry.marks.size > 0)) {
      table.refresh(group.members);
    }

    // Node reaps it only after this function.
    const { uptime } = os;
    os.uptime = () => 1e9;
    for (process.kill(pid); readStatus(pid););
    for (let search = 0; search < 3; search++) {
      group.search(table, 0, false);
      table.refresh(group.members);
    }

    os.uptime = uptime;
    ok(group.isOver);
  },

  /** While the guard is idle, a command gets the id of an old process. */
  async reused() {
    const [{ Table }, { readStatus }] = ["table", "processes"].map(load);
    const [child, table, { uptime }] = [spawn("sleep", ["600"]), new Table(process.pid), os];
    const command = readStatus(child.pid);
    table.refresh(new Set());
    Object.assign(table.find(command), { startedAt: 0, opaqueReads: 0 });
    os.uptime = () => uptime() + 30;
    table.refresh(new Set());
    os.uptime = uptime;
    child.kill();
    ok(table.find(command));
  },

  /** A job empties the temporary folder. The next renewal restores the file of `lock.env`. */
  async emptied() {
    const lock = await client.lock(name, { ttlMs: 6000 });
    const { env } = lock;
    rmSync(Object.entries(env).find(([variable]) => !(variable in process.env))[1]);
    while (isLockLost(env)) {
      ok(!lock.isLost && !(await other.tryLock(name, { waitMs: 100 })));
    }

    await lock.release();
    ok(isLockLost(env) && warnings.some((warning) => warning.includes("was deleted")));
  },
});
