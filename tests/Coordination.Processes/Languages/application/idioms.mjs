// The ways in which Node programs use the client. The arguments are the name of a case and the endpoints.
import { deepEqual, equal, match, ok, rejects, throws } from "node:assert/strict";
import { exec, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { createRequire as requireFrom } from "node:module";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { kill as importedKill } from "node:process";
import { promisify } from "node:util";
import { Worker } from "node:worker_threads";
import { background, Client, LockBusyError, LockLostError } from "coordination-client";

const [name, endpoints] = [`node-${process.argv[2]}`, process.argv[3]];
const warnings = [];
const client = new Client({ endpoints, stopTimeoutMs: 200, onWarning: (warning) => warnings.push(warning.message) });
const other = new Client({ endpoints });
const stopped = (lock) => lock.signal.aborted || once(lock.signal, "abort");
const remove = (lock) => fetch(`${endpoints.split(",")[0]}/v3/kv/deleterange`, { method: "POST", body: `{"key":"${btoa(lock.key)}"}` });

/** Asserts that a call keeps the lock until `finish` ends its work. */
async function assertHeldUntil(call, finish) {
  const ended = call.catch(() => {});
  equal(await other.tryLock(name, { waitMs: 250 }), null);
  finish();
  await ended;
  await (await other.tryLock(name)).release();
}

// The shell's child runs until the test closes its connection, or until it is terminated.
const script = (first = "") => `bash -c '${first} exec cat </dev/tcp/127.0.0.1/${server.address().port}'; true`;
const connected = async () => (await once(server, "connection"))[0].resume();

const runProgram = (program) =>
  promisify(execFile)(process.execPath, ["--input-type=module", "-e", `import { Client } from "coordination-client"; ${program}`]);

/** Like `await using`, which Node 20 lacks. */
async function using(lock, work) {
  const dispose = lock[Symbol.asyncDispose];
  try {
    return await work(lock);
  } finally {
    await dispose.call(lock);
  }
}

// As in a service, the event loop is never empty.
const server = createServer().listen(0, "127.0.0.1");
await once(server, "listening");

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
    const work = setInterval(() => {}, 1000);
    await new Promise((resolve) => setImmediate(() => resolve(client.close())));
    clearInterval(work);
    ok(warnings.length === 2 && warnings.every((warning) => warning.includes("stays held")) && lock.signal.aborted);
    equal(await other.tryLock(name, { waitMs: 5000 }), null);
    ok(leadership.remainingMs > 0 && (await other.leader(name)).value === "me");
    await Promise.all([lock.release(), leadership.release()]);
    await (await other.tryLock(name)).release();
  },
  async resigned() {
    // Programs for release 0.3 resign by closing the client.
    const own = new Client({ endpoints });
    await own.campaign(name, "me");
    await own.close();
    equal(await other.leader(name), null);

    // A timeout can end this function while the one that has campaigned still works.
    const second = new Client({ endpoints, stopTimeoutMs: 50, onWarning: () => {} });
    const led = await Promise.race([(async () => await second.campaign(name, "me"))(), new Promise(() => {})]);
    await second.close();
    equal((await other.leader(name)).value, "me");
    await led.release();

    // If another function closes it, the next leader follows the program's end, long before the TTL.
    for (const [before, after] of [
      ["", ""], ["", "process.exit()"], ["const server = createServer().listen(0, '127.0.0.1')", "server.close()"],
      ["const timer = setInterval(() => {}, 1000)", "clearInterval(timer)"],
    ]) {
      await runProgram(`
        import { createServer } from "node:net";
        const client = new Client({ endpoints: "${endpoints}", ttlMs: 600_000, stopTimeoutMs: 200 });
        ${before};
        await client.campaign("${name}", "me");
        await (async () => void (await client.close()))();
        ${after};`);
      equal(await other.leader(name), null);
    }

    // A function that has waited for a signal can have left its work running.
    const leadership = await client.campaign(name, "me");
    await Promise.all([once(process, "SIGTERM"), process.kill(process.pid, "SIGTERM")]);
    await client.close();
    equal((await other.leader(name)).value, "me");
    await leadership.release();
  },
  async requests() {
    // Two requests share a wrapper. The close of one must not end the work of the other.
    const handle = async (route) => void (await route());
    for (const [acquire, isHeld] of [
      [(own) => own.campaign(name, "me"), async () => (await other.leader(name)) !== null],
      [(own) => own.lock(name), async () => (await other.tryLock(name)) === null],
    ]) {
      const own = new Client({ endpoints, stopTimeoutMs: 50, onWarning: () => {} });
      const held = await new Promise((resolve) => void handle(async () => resolve(await acquire(own))));
      await handle(() => own.close());
      ok(held.signal.aborted && (await isHeld()));
      await held.release();
    }
  },
  async exec() {
    // The environment of a process is empty while it loads a program. This one does nothing else.
    const entry = requireFrom(import.meta.url).resolve("coordination-client");
    const { createMarker, findDescendants } = requireFrom(entry)("./recipes/descendants.js");
    const loop = 'exec sh -c "$0" "$0"';
    const child = spawn("sh", ["-c", loop, loop], { env: { ...process.env, [createMarker()]: "1" } });
    const missed = Array.from({ length: 500 }, () => findDescendants([child.pid])).filter((found) => found.length === 0);
    child.kill();
    equal(missed.length, 0);
  },
  async signalled() {
    // All ways to signal a child follow one rule. This child ignores the signals, and works until its connection closes.
    const start = () => spawn(`trap "" TERM INT HUP; ${script()}`, { shell: true, detached: true });
    for (const send of [
      (child, signal) => child.kill(signal), ({ pid }, signal) => process.kill(pid, signal),
      ({ pid }, signal) => process.kill(-pid, signal), ({ pid }, signal) => importedKill(`${pid}`, signal),
    ]) {
      for (const signal of [undefined, "SIGINT", 15, 0, "SIGHUP"]) {
        const lock = await client.lock(name);
        const [child, connection] = [start(), await connected()];
        send(child, signal);
        if (signal === 0 || signal === "SIGHUP") {
          await lock.release();
          connection.end();
        } else {
          await assertHeldUntil(lock.release(), () => connection.end());
        }
      }
    }

    // Only `child.kill` accepts a name in lower case.
    let lock = await client.lock(name);
    const [child, first] = [start(), await connected()];
    child.kill("sigterm");
    await assertHeldUntil(lock.release(), () => first.end());

    // A process group can outlive the child.
    lock = await client.lock(name);
    const shell = spawn(`trap "" TERM; (${script()}) &`, { shell: true, detached: true });
    const [second] = await Promise.all([connected(), once(shell, "exit")]);
    process.kill(-shell.pid);
    await assertHeldUntil(lock.release(), () => second.end());

    // A program signals its own process group, which contains its child.
    for (const group of ["0", "-process.pid"]) {
      const program = `
        import { spawn } from "node:child_process";
        import { once } from "node:events";
        import { Client } from "coordination-client";
        const client = new Client({ endpoints: "${endpoints}", onWarning: () => {} });
        const lock = await client.lock("${name}");
        await once(spawn(${JSON.stringify(`trap "" TERM; echo; ${script()}`)}, { shell: true }).stdout, "data");
        process.on("SIGTERM", () => {}).kill(${group});
        await lock.release();
        await client.close();`;
      const leader = spawn(process.execPath, ["--input-type=module", "-e", program], { detached: true, stdio: "inherit" });
      const [exited, connection] = [once(leader, "exit"), await connected()];
      await assertHeldUntil(exited, () => connection.end());
    }
  },
  async idle() {
    // A server that only listens has no work to wait for. The lock stays held until the exit.
    const own = new Client({ endpoints, stopTimeoutMs: 5000, onWarning: (warning) => warnings.push(warning.message) });
    const lock = await own.lock(name);
    await own.close();
    deepEqual([warnings, await other.tryLock(name)], [[], null]);
    await lock.release();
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
  async children() {
    const run = ({ signal }, command = script()) => promisify(execFile)("sh", ["-c", command], { signal });
    const stubborn = (lock) => run(lock, script("trap \"\" TERM;"));
    const unscoped = async (own) => {
      const lock = await own.lock(name);
      await stubborn(lock).finally(() => lock.release());
    };
    for (const start of [
      (own) => own.withLock(name, stubborn), unscoped, async (own) => using(await own.lock(name), stubborn),
      async (own) => using(await own.lock(name), (lock) => Promise.race([promisify(exec)(script()), stopped(lock)])),
    ]) {
      const own = new Client({ endpoints, stopTimeoutMs: 50, onWarning: (warning) => warnings.push(warning.message) });
      const [call, child] = [start(own).catch(() => {}), await connected()];
      await own.close();
      await assertHeldUntil(call, () => child.end());
    }

    ok(warnings.some((warning) => /waits for the process sh .*background/.test(warning)));

    // After a loss, the client terminates what the killed shell has left, and the next work follows its end.
    const drain = ({ signal }) => new Promise((end) => spawn(script(), { shell: true, signal }).on("error", () => {}).on("close", end));
    const counts = [];
    await client.runAsLeader(name, async (leadership) => {
      const start = [run, drain][counts.push(await promisify(server.getConnections).call(server)) - 1];
      await (start && Promise.all([start(leadership), connected().then(() => remove(leadership))]));
    });
    deepEqual(counts, [0, 0, 0]);

    // It does the same at a stop, also for a child that the work kills later.
    const killLater = async (leadership) => {
      const child = spawn(script(), { shell: true });
      await stopped(leadership);
      child.kill();
      await once(child, "close");
    };
    for (const work of [run, drain, killLater]) {
      const stop = new AbortController();
      await Promise.all([client.runAsLeader(name, work, { signal: stop.signal }), connected().then(() => stop.abort())]);
      equal(await other.leader(name), null);
    }
  },
  async killed() {
    // A lock without a scope waits for killed children, wherever it was acquired.
    const acquire = async () => (await 0, client.lock(name));
    for (const [command, kill] of [
      [script(), (child) => child.kill()], [`trap "" TERM; ${script()}`, (child) => child.kill()],
      [script(), (child) => (process.kill(child.pid), once(child, "exit"))],
    ]) {
      const lock = await acquire();
      const [child, connection] = [spawn(command, { shell: true }), await connected()];
      await kill(child);
      await assertHeldUntil(lock.release(), () => connection.end());
    }

    const lock = await acquire();
    const [unrelated, optedOut] = [spawn("cat"), background(() => spawn(script(), { shell: true }))];
    const connection = await connected();
    optedOut.kill();
    await client.close();
    await lock.release();
    [unrelated.stdin, connection].forEach((stream) => stream.end());
  },
  async exit() {
    const sessionDirectory = mkdtempSync(`${tmpdir()}/sessions-`);
    const options = { endpoints, sessionDirectory, stopTimeoutMs: 0 };
    const exit = (steps) => {
      const program = `
        import { spawn } from "node:child_process";
        import { Client } from "coordination-client";
        const [name, client] = ["${name}", new Client({ ...${JSON.stringify(options)}, onWarning: () => {} })];
        ${steps};
        process.exit();`;
      return promisify(execFile)(process.execPath, ["--input-type=module", "-e", program]);
    };
    await exit("await client.lock(name); await client.close()");
    await (await other.tryLock(name)).release();

    // The child outlives the program and the TTL.
    const work = `async () => process.exit(void spawn(${JSON.stringify(script())}, { shell: true, stdio: "ignore" }))`;
    const [connection] = await Promise.all([connected(), exit(`await client.withLock(name, ${work}, { ttlMs: 2000 })`)]);
    const restarted = new Client(options);
    equal(await restarted.tryLock(name, { waitMs: 2700 }), null);
    await restarted.close();
    rmSync(sessionDirectory, { recursive: true, force: true });
    connection.end();
    await (await other.tryLock(name, { waitMs: 10_000 })).release();
  },
  async executables() {
    const folder = mkdtempSync(`${tmpdir()}/node-`);
    symlinkSync(process.execPath, `${folder}/node-20`);
    const run = async (lock, before, after = "process.exit()") => {
      const program = `
        import { Client } from "coordination-client";
        const client = new Client({ endpoints: "${endpoints}" });
        ${before};
        await client.lock("${name}-${lock}");
        await client.close();
        ${after};`;
      return (await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program]).catch((failure) => failure)).stderr;
    };
    equal(await run("versioned", `process.execPath = "${folder}/node-20"`), "");
    await (await other.tryLock(`${name}-versioned`)).release();
    rmSync(folder, { recursive: true });

    // Each lock that is left to expire has a warning.
    match(await run("packaged", "process.pkg = {}"), /packaged.* is left to expire/);
    match(await run("missing", `process.execPath = "${folder}/node"`), /missing.* is left to expire/);
    match(await run("raised", "process.once('SIGINT', () => {})", "process.kill(process.pid, 'SIGKILL')"), /raised.* stays held/);
  },
  async leftovers() {
    let started, finish;
    for (const work of [
      () => [spawn("cat", { detached: true }), (child) => child.stdin.end()],
      () => [new Worker("setInterval(() => {}, 1000)", { eval: true }), (worker) => worker.terminate()],
    ]) {
      const { call } = await new Promise((resolve) => {
        const own = client.withLock(name, () => void (([started, finish] = work()), resolve({ call: own })));
      });
      await assertHeldUntil(call, () => finish(started));
    }

    const children = [await client.withLock(name, () => background(() => spawn("cat")))];
    await client.withLock(name, () => children[children.push(spawn("cat")) - 1].unref());
    await rejects(client.withLock(name, () => promisify(execFile)("./missing")), /ENOENT/);

    // A program for release 0.3 can start a server under a lock.
    children.push(await using(await client.lock(name), () => spawn("cat")));
    await (await other.tryLock(name)).release();
    children.forEach((child) => child.stdin.end());
  },
  async loss() {
    await rejects(client.withLock(name, (lock) => remove(lock).then(() => stopped(lock))), LockLostError);
    const leaveChild = (lock) => {
      spawn("cat", { stdio: ["pipe", "ignore", "ignore"] }).on("spawn", function () {
        lock.onLost(() => this.stdin.end());
        void remove(lock);
      });
    };
    await rejects(client.withLock(name, leaveChild), LockLostError);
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
