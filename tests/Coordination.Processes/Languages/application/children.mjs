// The commands of a lock's work in Node: when they keep the lock, and when they do not.
import { deepEqual, equal, ok, rejects, throws } from "node:assert/strict";
import { exec, execSync, spawn } from "node:child_process";
import { once } from "node:events";
import { uptime } from "node:os";
import { promisify } from "node:util";
import { Worker } from "node:worker_threads";
import { Client } from "coordination-client";
import {
  assertHeldUntil, client, connected, endpoints, name, other, remove, runCase, runProgram, script, server, stopped, using, warnings,
} from "./cases.mjs";
import { run, stubborn } from "./processes.mjs";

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

    // Since its release 10, execa returns a promise that has its process.
    const execa = () => Object.assign(Promise.resolve(), { nodeChildProcess: exec(command) });
    const [tracked, running] = [scoped((lock) => lock.track(execa)), await connected()];
    await assertHeldUntil(tracked, () => running.end());

    // SIGKILL reaches the descendants too, also after the exit of their shell.
    await client.withLock(name, async () => {
      const [child] = [exec(command), await connected()];
      await Promise.all([ended(child), child.kill()]);
      child.kill("SIGKILL");
    });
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

  /** A lock without a scope owns the commands of the function that has acquired it, and not those of a concurrent call. */
  async plain() {
    for (const acquire of ["lock", "tryLock"]) {
      const work = async () => {
        const lock = await client[acquire](name);
        const child = exec(script('trap "" TERM;'));
        await Promise.all([once(child, "exit"), once(server, "timeout").then(() => child.kill())]);
        await lock.release();
      };
      const [call, connection] = [work(), await connected()];
      server.emit("timeout");
      await assertHeldUntil(call, () => connection.end());
    }

    const hold = async (own, turn) => {
      const lock = await client.lock(own);
      await turn;
      exec(script());
      return { lock, connection: await connected() };
    };
    const first = hold(`${name}-1`);
    const [lost, kept] = await Promise.all([first, hold(`${name}-2`, first)]);
    await Promise.all([once(lost.connection, "close"), remove(lost.lock)]);
    await Promise.all([lost.lock.release(), kept.lock.release()]);
    ok(!kept.connection.readableEnded);
    ok(warnings.some((warning) => warning.includes(`continues without ${kept.lock.key}`)));
    await once(kept.connection.end(), "close");
  },

  /** A library stops a fork with a message when its signal aborts. */
  async graceful() {
    const program = `require("node:child_process").spawnSync("sh", ["-c", ${JSON.stringify(script())}])`;
    const options = (lock) => ({ stdio: ["ignore", "ignore", "ignore", "ipc"], cancelSignal: lock.signal });
    const call = client.withLock(name, (lock) => void spawn(process.execPath, ["-e", program], options(lock)));
    const connection = await connected();
    await assertHeldUntil(call, () => connection.end());
  },

  /** A tool has its own session, and its wrapper dies or fails. */
  async wrapped() {
    for (const [wait, end] of [["--wait", ({ pid }) => process.kill(pid, "SIGKILL")], ["", ({ stdin }) => stdin.end()]]) {
      const connection = await client.withLock(name, async () => {
        const [wrapper, tool] = [exec(`${wait && "exec"} setsid --fork ${wait} sh -c "${script()}"; read line`), await connected()];
        await Promise.all([once(wrapper, "exit"), end(wrapper)]);
        return tool;
      });
      ok(connection.readableEnded);
    }
  },

  /** A step leaves a process in the background. It ends with work that fails or is cancelled, and not before. */
  async background() {
    const fail = () => Promise.reject(new Error("next step"));
    for (const [start, code, end] of [[exec, 0, fail], [execSync, 0, fail], [exec, 0, (stop) => stop.abort()], [exec, 24, () => {}]]) {
      const stop = new AbortController();
      let connection, wasSpared;
      await client.withLock(name, async () => {
        const step = start(`(${script()}) > /dev/null 2>&1 & exit ${code}`);
        [connection] = await Promise.all([connected(), start === exec && once(step, "exit")]);
        await other.tryLock(name, { waitMs: 500 });
        wasSpared = !connection.readableEnded;
        await end(stop);
      }, stop).catch(() => {});
      ok(wasSpared && connection.readableEnded, `${start.name}, ${code}, ${end}`);
      ok(warnings.splice(0).some((warning) => warning.endsWith("which its work had left")));
    }
  },

  /** The shell of `execSync` is killed, and leaves its command behind. */
  async synchronous() {
    const command = `trap "" TERM; (${script()}) & kill -KILL $$`;
    const call = client.withLock(name, () => throws(() => execSync(command, { stdio: "ignore" })));
    const connection = await connected();
    await assertHeldUntil(call, () => connection.end());
    await client.withLock(name, () => throws(() => execSync("sleep 600; true", { timeout: 200 }), /ETIMEDOUT/));
    equal(await client.withLock(name, () => `${execSync("echo done")}`), "done\n");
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

    // A command that nothing has stopped finishes, also if only its output is still open. A detached one continues.
    const likeExeca = () => spawn(script(), { shell: true, detached: true, killDescendants: true });
    const forked = () => spawn(script(), { shell: true, stdio: ["ignore", "ignore", "ignore", "ipc"] });
    for (const start of [() => exec(script()), () => exec(`(${script()}) & exit 0`), likeExeca, forked]) {
      const [failed, [left]] = [fail(client, start, () => {}).catch(() => {}), await once(server, "failed")];
      equal(await other.tryLock(name, { waitMs: 500 }), null);
      await assertHeldUntil(failed, () => left.end());
    }

    const [[service]] = await Promise.all([once(server, "failed"), rejects(fail(client, group, () => {}), /timeout/)]);
    ok(warnings.some((warning) => warning.includes("continues without")));

    // So does the worker of a pool, even before its first task.
    const idle = () => forked().on("message", () => {});
    const [[worker]] = await Promise.all([once(server, "failed"), rejects(fail(client, idle, () => {}), /timeout/)]);
    ok(!worker.readableEnded);
    await Promise.all([patient.close(), once(service.end(), "close"), once(worker.end(), "close")]);
  },

  /** A block ends with the failure of one command, while another runs. A service that starts after a failure does not keep the lock. */
  async siblings() {
    const [command, failure] = [promisify(exec), Promise.withResolvers()];
    const patient = new Client({ endpoints, stopTimeoutMs: 600_000, onWarning() {} });
    const work = async () => {
      const running = command(script());
      const connection = await connected();
      await Promise.all([running, command("exit 1").finally(() => failure.resolve(connection))]).finally(() => other.holder(name));
    };
    const [call, connection] = [using(await patient.lock(name), work).catch(() => {}), await failure.promise];
    await assertHeldUntil(call, () => connection.end());

    const missing = () => Promise.all([command(script()), once(spawn("/missing"), "exit")]);
    const blocking = () => Promise.all([command(script()), execSync("exit 1")]);
    const mixed = () => {
      const [running, good] = [command(script()), command("read line")];
      return Promise.all([running, command("exit 1")]).finally(() => (good.child.stdin.end("\n"), good));
    };
    for (const start of [missing, blocking, mixed]) {
      const [failed, left] = [patient.lock(name).then((lock) => using(lock, start)).catch(() => {}), await connected()];
      await assertHeldUntil(failed, () => left.end());
    }

    const tolerate = () => command("exit 1").catch(() => {});
    const start = () => (exec(script()), connected());
    const afterFailure = () => tolerate().then(start);
    const afterRetry = () => start().finally(() => tolerate().then(() => command("true")));
    const unawaited = () => (spawn(script(), { shell: true }), connected()).finally(tolerate);
    for (const service of [
      await using(await patient.lock(name), afterFailure), await using(await patient.lock(name), afterRetry),
      await using(await patient.lock(name), unawaited), await patient.withLock(name, () => start().finally(tolerate)),
    ]) {
      ok(!service.readableEnded);
      await once(service.end(), "close");
    }

    await patient.close();
  },

  /** The lock neither waits for these processes, nor signals them. */
  async spared() {
    const [connections, stop] = [[], new AbortController()];
    const keep = async () => connections.push(await connected());

    // A command starts a daemon, and succeeds. Another leaves a process behind.
    const daemon = `setsid --fork ${script()}; read line`;
    await client.withLock(name, async () => {
      const child = exec(daemon);
      await keep();
      await Promise.all([once(child, "exit"), child.stdin.end("\n")]);
    });
    await Promise.all([keep(), client.withLock(name, (lock) => void lock.track(exec(`(${script()}) & exit 0`)))]);

    // So does a script in a fork.
    const program = `require("node:child_process").spawn(${JSON.stringify(script())}, { shell: true, stdio: "ignore" }).unref()`;
    const fork = () => spawn(process.execPath, ["-e", program], { stdio: ["ignore", "ignore", "ignore", "ipc"] });
    await Promise.all([keep(), client.withLock(name, (lock) => void lock.track(fork))]);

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
});
