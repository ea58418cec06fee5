// The ways in which Node programs use the client.
import { deepEqual, doesNotMatch, equal, match, ok, rejects, throws } from "node:assert/strict";
import { exec, execFile, spawn } from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { inspect, promisify } from "node:util";
import { Worker } from "node:worker_threads";
import { Client, LockBusyError, LockLostError } from "coordination-client";
import {
  assertHeldUntil, client, connected, endpoints, name, other, remove, runCase, runProgram, script, server, stopped, using, warnings,
} from "./cases.mjs";

async function readDescription(key) {
  const body = JSON.stringify({ key: Buffer.from(key).toString("base64") });
  const { kvs } = await (await fetch(`${endpoints.split(",")[0]}/v3/kv/range`, { method: "POST", body })).json();
  return kvs && JSON.parse(Buffer.from(kvs[0].value, "base64"));
}

await runCase({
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
    // Programs for release 0.3 resign by closing the client. Logging a lock must not change that.
    const own = new Client({ endpoints });
    inspect(await Promise.all([own.campaign(name, "me"), own.lock(name), own.tryLock(`${name}-2`)]), { depth: 3 });
    await own.close();
    equal(await other.leader(name), null);
    await Promise.all([name, `${name}-2`].map(async (one) => (await other.tryLock(one)).release()));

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
        const client = new Client({ endpoints: "${endpoints}", ttlMs: 600_000, stopTimeoutMs: 600_000 });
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
  async unscoped() {
    // Its holder may never release it, so the close does not wait for the timeout.
    const own = new Client({ endpoints, stopTimeoutMs: 600_000, onWarning: (warning) => warnings.push(warning.message) });
    const [lock, timer] = [await (async () => await own.lock(name))(), setInterval(() => {}, 1000)];
    await own.close();
    clearInterval(timer);
    deepEqual([warnings.length, await other.tryLock(name)], [1, null]);
    await lock.release();
  },
  async resumed() {
    // Only the close remains, so the event loop becomes empty. The work continues after that.
    server.unref();
    const own = new Client({ endpoints, onWarning: () => {} });
    await using(await own.lock(name), async () => {
      await own.close();
      equal(await other.tryLock(name, { waitMs: 500 }), null);
    });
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
    await exit("process.on('SIGTERM', () => {}); await client.lock(name); await client.close()");
    await (await other.tryLock(name)).release();

    // A worker from before the lock can continue a promise, a scope or the work of a plain lock.
    for (const [index, steps] of [
      "(await client.lock(own)).track(new Promise(() => {}))", "spawn('cat'); await client.lock(own)",
      "await new Promise((resolve) => client.withLock(own, () => new Promise(resolve)))",
    ].entries()) {
      await exit(`const own = name + ${index}; process.on('SIGTERM', () => {}); ${steps}; await client.close()`);
      equal(await other.tryLock(name + index), null);
    }

    // The child outlives the program, so neither the exit nor a restart ends the lock.
    const child = `spawn(${JSON.stringify(script())}, { shell: true, stdio: "ignore" })`;
    const work = `async () => process.exit(void [${child}, await client.close()])`;
    const [connection] = await Promise.all([connected(), exit(`await client.withLock(name, ${work}, { ttlMs: 600_000 })`)]);
    const restarted = new Client(options);
    equal(await restarted.tryLock(name, { waitMs: 300 }), null);
    await restarted.close();
    rmSync(sessionDirectory, { recursive: true, force: true });
    connection.end();
  },
  async executables() {
    const folder = mkdtempSync(`${tmpdir()}/node-`);
    symlinkSync(process.execPath, `${folder}/node-20`);
    const run = async (lock, before, after = "process.exit()") => {
      const program = `
        import { Client } from "coordination-client";
        const client = new Client({ endpoints: "${endpoints}" });
        ${before};
        await (async () => await client.lock("${name}-${lock}"))();
        await client.close();
        ${after};`;
      return (await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program]).catch((failure) => failure)).stderr;
    };
    doesNotMatch(await run("versioned", `process.execPath = "${folder}/node-20"`), /expire/);
    await (await other.tryLock(`${name}-versioned`)).release();
    rmSync(folder, { recursive: true });

    // Each lock that is left to expire has a warning.
    match(await run("packaged", "process.pkg = {}"), /packaged.* is left to expire/);
    match(await run("missing", `process.execPath = "${folder}/node"`), /missing.* is left to expire/);
    match(await run("raised", "process.once('SIGINT', () => {})", "process.kill(process.pid, 'SIGKILL')"), /raised.* stays held/);
  },
  async tracked() {
    // Each kind of job keeps the lock, after each kind of end. Only a success lets it finish without a signal.
    const ends = [
      [(work) => client.withLock(name, work), false], [(work) => client.withLock(name, (lock) => JSON.parse(work(lock))), true],
      [async (work) => using(await client.lock(name), work), true],
    ];
    for (const [start, finish] of [
      [() => spawn("cat"), (child) => child.stdin.end()], [() => once(server, "paid"), () => server.emit("paid")],
      [() => new Worker("setInterval(() => {}, 1000)", { eval: true }), (worker) => worker.terminate()],
    ]) {
      for (const [run, isSignalled] of ends) {
        const { call, lock, job } = await new Promise((resolve) => {
          const own = run((held) => void resolve({ call: own, lock: held, job: held.track(start) }));
        });
        await assertHeldUntil(call, () => (equal(lock.signal.aborted, isSignalled), finish(job)));
        throws(() => lock.track(() => ok(false)), /already released/);
        throws(() => lock.track(Promise.reject(new Error("late"))), /already released/);
      }
    }

    // The code that awaits a job can track the next one.
    const attempts = [];
    await client.withLock(name, (lock) => void (async () => {
      while (attempts.push(await lock.track(other.tryLock(name, { waitMs: 100 }))) < 2);
    })());
    deepEqual(attempts, [null, null]);
    await rejects(client.withLock(name, (lock) => lock.track(() => 1)), /track needs/);
    await rejects(client.withLock(name, (lock) => once(lock.track(spawn("./missing")), "exit")), /ENOENT/);
  },
  async timeouts() {
    // The promise of a command rejects at its timeout, while the command of its shell still works.
    for (const [start, stop] of [
      [(signal) => promisify(exec)(script('trap "" TERM;'), { signal }), (_, own) => own.abort()],
      [() => spawn(script('trap "" TERM;'), { shell: true }), (child) => child.kill()],
      [(signal) => async () => await promisify(exec)(await script('trap "" TERM;'), { signal }), (_, own) => own.abort()],
    ]) {
      const [own, connecting] = [new AbortController(), connected()];
      const call = client.withLock(name, async (lock) => {
        const job = lock.track(start(own.signal));
        await connecting;
        stop(job, own);
        await job;
      });
      const connection = await connecting;
      await assertHeldUntil(call, () => connection.end());
    }

    equal(warnings.splice(0).filter((warning) => /waits for the process/.test(warning)).length, 3);

    // Only a failure that nothing reads, and that the signal has not caused, is reported.
    await client.withLock(name, async (lock) => {
      await rejects(lock.track(Promise.reject(new Error("read"))));
      void lock.track(Promise.reject(new Error("unread")));
    });
    await using(await client.lock(name), (lock) => void lock.track(once(server, "never", { signal: lock.signal })));
    deepEqual(warnings.filter((warning) => /has failed/.test(warning)).map((warning) => warning.split(": ").at(-1)), ["unread"]);
  },
  async untracked() {
    // As in release 0.3, what the holder only starts or kills does not keep the lock.
    const start = () => spawn(`trap "" TERM; ${script()}`, { shell: true });
    const [connection, child] = await Promise.all([connected(), client.withLock(name, start)]);
    const lock = await other.tryLock(name);
    ok(child.kill() && !lock.signal.aborted);
    await lock.release();
    connection.end();
  },
  async holder() {
    // A lock with a longer name is no waiter.
    const [inner, stop] = [await client.lock(`${name}/a`), new AbortController()];
    equal(await other.holder(name), null);
    await rejects(client.withLock(name, async (lock) => {
      const waiter = other.lock(name, { signal: stop.signal }).catch(() => {});
      await stopped(lock);
      let holder;
      while (!(holder = await other.holder(name)).acquiredAt || holder.waiters === 0);
      deepEqual([holder.fencingToken, holder.pid, holder.waiters], [lock.fencingToken, process.pid, 1]);
      ok(lock.remainingMs > 0 && holder.acquiredAt <= new Date());
      stop.abort();
      await waiter;
    }, { maxHoldMs: 300 }), /exceeded its maxHoldMs/);
    await inner.release();

    // Work that blocks the event loop sees the limit, too.
    const block = (lock) => {
      while (!lock.isLost);
    };
    await rejects(client.withLock(name, block, { maxHoldMs: 50 }), /exceeded its maxHoldMs/);
    equal(await client.withLock(name, () => 7, { maxHoldMs: 600_000 }), 7);
  },
  async balanced() {
    const balancer = spawn(process.execPath, ["balancer.mjs", endpoints.split(",")[0]]);
    const own = new Client({ endpoints: `${(await once(balancer.stdout, "data"))[0]}`.trim(), ttlMs: 9000 });
    const locks = await Promise.all(Array.from({ length: 10 }, (_, index) => own.lock(`${name}-${index}`)));
    balancer.stdin.write("\n");
    equal(await other.tryLock(`${name}-0`, { waitMs: 12_000 }), null);
    deepEqual(locks.filter((lock) => lock.isLost).map((lock) => lock.signal.reason), []);
    await Promise.all(locks.map((lock) => lock.release()));
    await own.close();
    balancer.stdin.end();
  },
  async loss() {
    const removal = client.withLock(`${name}/ä &?`, (lock) => remove(lock).then(() => stopped(lock)));
    await rejects(removal, { name: "LockLostError", message: /was removed \(removed by another client\)$/ });
    match(warnings[0], /^lost locks.* with the token \d+ \(removed by another client\)$/);
    const leaveChild = (lock) => {
      lock.track(spawn("cat", { stdio: ["pipe", "ignore", "ignore"] })).on("spawn", function () {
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
    deepEqual([rounds.length, warnings.length, await other.leader(name)], [0, 3, null]);

    // Work that resigns is repeated after a pause.
    const starts = [];
    await client.runAsLeader(name, (leadership) => starts.push(performance.now()) === 1 && leadership.release());
    ok(starts[1] - starts[0] > 900);
  },
  async reasons() {
    const read = async (timeline, count) => {
      for (;;) {
        const { entries } = await (await fetch(`${endpoints.split(",")[0]}/v1/timeline?name=${timeline}`)).json();
        if (entries.filter((entry) => entry.end).length === count) {
          return entries.map((entry) => `${entry.reason} ${entry.detail}`.trim()).reverse();
        }
      }
    };

    // The limit of the text is in the middle of a character.
    const rounds = [() => Promise.reject(new RangeError(`x${"💥".repeat(200)}`)), () => Promise.reject(7), () => "done"];
    await client.runAsLeader(name, () => rounds.shift()());
    match((await read(`elections/${name}`, 3)).join("|"), /^failed RangeError: x💥+.?\|failed 7\|released$/u);

    const options = { endpoints, sessionDirectory: mkdtempSync(`${tmpdir()}/sessions-`), ttlMs: 600_000 };
    await rejects(runProgram(`await new Client(${JSON.stringify(options)}).lock("${name}"); process.kill(process.pid, "SIGKILL");`));
    const restarted = new Client(options);
    await restarted.withLock(name, () => {});
    await restarted.close();
    rmSync(options.sessionDirectory, { recursive: true, force: true });

    // The holder gives up before the cluster does.
    const block = (lock) => {
      while (!lock.isLost);
    };
    await rejects(client.withLock(name, block, { ttlMs: 5000, lockDelayMs: 1000 }), /\(expired: its lease was not renewed\)$/);
    deepEqual(await read(`locks/${name}`, 3), ["crashed", "released", "expired"]);

    // A failure is a release, so no lock delay follows.
    await rejects(client.withLock(name, () => Promise.reject(new Error("full")), { lockDelayMs: 600_000 }), /full/);
    await rejects(client.withLock(name, stopped, { maxHoldMs: 50 }), LockLostError);
    deepEqual((await read(`locks/${name}`, 5)).slice(3), ["failed Error: full", "failed it exceeded its maximum hold time"]);
  },

  /** A waiter names the locks that it holds, so that the doctor finds deadlocks. Long names do not all fit. */
  async nested() {
    const readHolds = () => client.withLock(name, async (lock) => (await readDescription(lock.key)).holds);
    const { promise: later } = await client.withLock(`${name}-outer`, async (outer) => {
      deepEqual(await readHolds(), { [outer.key]: `${outer.fencingToken}` });
      await client.withLock(name.padEnd(255, "€"), () => client.withLock(name.padEnd(254, "€"), () =>
        client.withLock(`${name}-`.padEnd(255, "€"), async (last) => {
          const keys = Object.keys(await readHolds());
          ok(keys.length === 2 && keys[1] === last.key);
        })));
      return { promise: stopped(outer).then(() => other.withLock(`${name}-outer`, () => {})).then(readHolds) };
    });
    equal(await later, undefined);
  },

  /** The timeline takes a leader without this field for a candidate that may have died before its turn. */
  async confirmed() {
    const leadership = await client.campaign(name, "me");
    while (!(await readDescription(leadership.key.replace(/\/\w+$/, ".holders$&")))?.acquired);
    await leadership.release();
  },
  async cancellations() {
    const attempts = Array.from({ length: 200 }, (_, ms) => client.withLock(name, () => 1, { signal: AbortSignal.timeout(ms) }));
    await Promise.allSettled(attempts);
    await (await other.tryLock(name, { waitMs: 10_000 })).release();
  },

  /** A client with its own TTL, by which the case finds its leases, cancels calls during their grants and fails many at once. */
  async leftovers() {
    const post = async (path, body) => (await fetch(endpoints.split(",")[0] + path, { method: "POST", body: JSON.stringify(body) })).json();
    const [own, stop, paths] = [new Client({ endpoints, ttlMs: 601_000 }), new AbortController(), []];
    const startAll = (work, options) => Array.from({ length: 20 }, (_, index) => own.withLock(`${name}-${index}`, work, options));
    const held = await own.lock(name);
    const cancelled = Promise.allSettled(startAll(() => {}, { signal: stop.signal }));
    setImmediate(() => setImmediate(() => stop.abort()));
    await cancelled;
    subscribe("http.client.request.start", ({ request }) => paths.push(request.path));
    await Promise.all(startAll(() => Promise.reject(new Error("declined"))).map((call) => rejects(call, /declined/)));
    ok(!paths.includes("/v3/lease/revoke"));
    await held.release();
    await own.close();
    const readTtl = async ({ ID }) => (await post("/v3/lease/timetolive", { ID })).grantedTTL;
    while ((await Promise.all(((await post("/v3/lease/leases", {})).leases ?? []).map(readTtl))).includes("601"));
  },

  /** The member stays silent until the cancelled call has ended. A release would wait for twice the attempt timeout. */
  async silence() {
    const [sockets, stop] = [[], new AbortController()];
    let isSilent = false;
    server.on("connection", (socket) => {
      const member = connect(new URL(endpoints.split(",")[0]).port, "127.0.0.1");
      [socket, member].forEach((one) => one.on("error", () => {}).unref());
      sockets.push(socket.pipe(member).pipe(socket));
      void (isSilent && socket.cork());
    });
    const held = await other.lock(name);
    const own = new Client({ endpoints: `http://127.0.0.1:${server.address().port}`, attemptTimeoutMs: 6000, ttlMs: 120_000 });
    const waiter = own.lock(name, { signal: stop.signal });
    while ((await other.holder(name)).waiters === 0);
    isSilent = true;
    sockets.forEach((socket) => socket.cork());
    const began = performance.now();
    stop.abort();
    await rejects(waiter, { name: "AbortError" });
    ok(performance.now() - began < 11_000);
    isSilent = false;
    sockets.forEach((socket) => socket.uncork());
    await own.close();
    equal((await other.holder(name)).waiters, 0);
    await held.release();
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
});
