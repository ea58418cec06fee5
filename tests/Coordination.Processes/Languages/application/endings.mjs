// What the commands of a lock in Node may do after a failure, a loss or a release.
import { equal, ok, rejects } from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { exec, execFile, execSync, spawn } from "node:child_process";
import { once } from "node:events";
import { promisify } from "node:util";
import { Client, LockLostError } from "coordination-client";
import {
  assertHeldUntil, client, connected, endpoints, name, other, remove, runCase, runProgram, script, stopped, using, warnings,
} from "./cases.mjs";
import { outside } from "./processes.mjs";

const command = promisify(exec);

await runCase({
  /** After a failure, a branch of the work starts its next command. A shared queue starts one for another lock. */
  async branches() {
    const patient = new Client({ endpoints, stopTimeoutMs: 600_000 });
    for (const hold of [(work) => client.withLock(name, work), async (work) => using(await patient.lock(name), work)]) {
      const failure = Promise.withResolvers();
      const call = hold(async () => {
        const [branch, first] = [command(script()).then(() => command(script())), await connected()];
        await Promise.all([branch, command("exit 1").finally(() => failure.resolve(first))]);
      }).catch(() => {});
      const first = await failure.promise;
      equal(await other.tryLock(name, { waitMs: 250 }), null);
      const [second] = await Promise.all([connected(), first.end()]);
      await assertHeldUntil(call, () => second.end());
    }

    const [neighbour, failure] = [await outside(() => client.lock(`${name}-2`)), Promise.withResolvers()];
    let next;
    const call = client.withLock(name, async () => {
      next = command(script()).then(() => command(script(), { signal: neighbour.signal }));
      failure.resolve(await connected());
      throw new Error("bug");
    });
    const first = await failure.promise;
    const [foreign] = await Promise.all([connected(), rejects(call, /bug/), other.holder(name).then(() => first.end())]);
    await Promise.all([next, foreign.end()]);
    await Promise.all([neighbour.release(), patient.close()]);
  },

  /** A function returns because it is signalled, while its command still runs. */
  async signalled() {
    const stop = new AbortController();
    const [call, connection] = [client.withLock(name, (lock) => (exec(script()), stopped(lock)), stop), await connected()];
    stop.abort();
    await assertHeldUntil(call, () => connection.end());
  },

  /** The function of a former leader starts no command. A listener of its signal can clean up. */
  async deposed() {
    const [resign, cleanup] = [new AbortController(), connected()];
    let results;
    await client.runAsLeader(name, async (leadership) => {
      leadership.signal.addEventListener("abort", () => exec(script()));
      await Promise.all([stopped(leadership), remove(leadership)]);
      results = await Promise.allSettled([command("true"), Promise.try(() => execSync("true"))]);
      resign.abort();
    }, resign);
    ok(results.every(({ reason }) => reason instanceof LockLostError));
    equal(await other.leader(name), null);
    ok(!(await cleanup).readableEnded);
    await once((await cleanup).end(), "close");
  },

  /** A leader's function is signalled before its lease can end. A command that it then starts is still work. */
  async margin() {
    const [own, resign] = [new Client({ endpoints, ttlMs: 5000, onWarning() {} }), new AbortController()];
    let failure;
    await own.runAsLeader(name, async (leadership) => {
      while (!leadership.signal.aborted) {
        // Without renewals, the lease runs down to the margin.
        const blockedMs = Math.max(0, leadership.remainingMs - 900);
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blockedMs);
        await new Promise((resolve) => setTimeout(resolve));
      }

      // The holder stays blocked until its loss.
      const ended = Promise.try(() => command("sleep 30")).catch((error) => error);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, leadership.remainingMs + 1);
      failure = await ended;
      resign.abort();
    }, resign);
    ok(failure.signal === "SIGTERM" || failure instanceof LockLostError);
    await own.close();
  },

  /** After a plain `lock`, a retry does not repeat the command that a loss has ended. A cleanup starts, and so does a new holder. */
  async retried() {
    const lock = await client.lock(name);
    await Promise.all([rejects(command(script())), connected().then(() => remove(lock))]);
    await rejects(command(script()), LockLostError);
    equal((await command("echo cleaned")).stdout, "cleaned\n");
    const asTimer = AsyncLocalStorage.snapshot();
    const again = await client.lock(name);
    await Promise.all([asTimer(command, script()), connected().then((connection) => connection.end())]);
    await Promise.all([lock.release(), again.release()]);

    const brief = await client.lock(name, { ttlMs: 3000, maxHoldMs: 500 });
    await rejects(Promise.try(() => execSync("sleep 30")), { signal: "SIGTERM" });
    await rejects(Promise.try(() => execSync("sleep 30")), LockLostError);
    await brief.release();
  },

  /** A branch starts its command after the function has ended. A block of release 0.3 can clean up after a loss. */
  async stragglers() {
    const { signal } = await client.withLock(name, (lock) => lock);
    for (const one of [signal, AbortSignal.any([signal])]) {
      const call = command(script(), { signal: one });
      equal(call.child.pid, undefined);
      await rejects(call, { name: "AbortError", code: "ABORT_ERR", cause: signal.reason });
    }

    const patient = new Client({ endpoints, stopTimeoutMs: 600_000, onWarning() {} });
    let asBranch;
    const lose = (lock) => ((asBranch = AsyncLocalStorage.snapshot()), Promise.all([stopped(lock), remove(lock)]));
    await rejects(patient.withLock(name, lose), LockLostError);
    await Promise.all([rejects(asBranch(command, "true"), LockLostError), command("true")]);
    await patient.withLock(name, () => asBranch(command, "true"));
    await rejects(patient.withLock(name, () => ((asBranch = AsyncLocalStorage.snapshot()), command("exit 1"))));
    await rejects(asBranch(command, "true"), /was released/);
    await (await patient.withLock(name, () => AsyncLocalStorage.snapshot()))(command, "true");
    await using(await patient.lock(name), (lock) => lose(lock).then(() => command("true")));
    await patient.close();
  },

  /** A shared queue starts a command inside the wrong lock. Its signal shows the right one, but that of a leadership does not. */
  async shared() {
    const [right, leadership] = [await outside(() => client.lock(`${name}-right`)), await client.campaign(name, "me")];
    let calls, connections;
    await rejects(client.withLock(name, async (wrong) => {
      calls = [command(script(), { signal: right.signal })];
      connections = [await connected()];
      const own = command(script(), { signal: leadership.signal });
      await Promise.all([rejects(own), connected().then(() => remove(wrong))]);
      calls.push(command(script(), { signal: right.signal }));
      connections.push(await connected());
    }), LockLostError);
    equal(connections.filter((one) => !one.readableEnded).length, 2);
    await Promise.all([...calls, ...connections.map((one) => one.end())]);
    await Promise.all([right.release(), leadership.release()]);
  },

  /** A program of release 0.3 has a helper process when a command fails. That delays its release only for a while. */
  async tunnel() {
    const lock = await client.lock(name);
    exec(script(), () => {});
    const tunnel = await connected();
    await rejects(command("exit 1"));
    await lock.release();
    ok(warnings.some((warning) => warning.includes("continues without")));
    await once(tunnel.end(), "close");
  },

  /** A script of release 0.3 starts a service, and then fails. */
  async tolerated() {
    for (const start of [command, execSync]) {
      const lock = await client.lock(name);
      const [service] = await Promise.all([connected(), rejects(Promise.try(start, `(${script()}) > /dev/null 2>&1 & exit 1`))]);
      await lock.release();
      ok(!service.readableEnded, start.name);
      await once(service.end(), "close");
    }
  },

  /** The program signals a process group, and releases during its cleanup. */
  async group() {
    const lock = await client.lock(name);
    const [{ pid }, connection] = [spawn(`trap "" TERM; ${script()}`, { shell: true, detached: true }), await connected()];
    process.kill(-pid);
    await assertHeldUntil(lock.release(), () => connection.end());
  },

  /** Under Node's permission model, the guard needs only /proc. Without that, a warning names the flag. */
  async permissions() {
    const start = (index, work, ...flags) => promisify(execFile)(process.execPath, [
      "--permission", "--allow-net", "--allow-child-process", `--allow-fs-read=${process.cwd()}`, ...flags, "-e", `
      const { exec } = require("node:child_process");
      const client = new (require("coordination-client").Client)({ endpoints: "${endpoints}" });
      client.withLock("${name}-${index}", () => new Promise((resolve) => { ${work} })).then(() => client.close());`,
    ]);
    ok((await start(0, 'exec("true", resolve)')).stderr.includes("add --allow-fs-read=/proc"));

    const crash = `exec(${JSON.stringify(script())}); process.stdin.once("data", () => process.kill(process.pid, 9))`;
    const call = start(1, crash, "--allow-fs-read=/proc");
    await Promise.all([once(await connected(), "close"), rejects(call), call.child.stdin.write("crash")]);
  },

  /** A script of release 0.3 starts a service under a plain lock. The service survives each orderly end, and does not delay it. */
  async deployed() {
    const ends = ["await lock.release()", "await client.close()", "process.exit()", "await client.close(); process.exit()"];
    const background = `execSync(${JSON.stringify(`(${script()}) > /dev/null 2>&1 &`)})`;
    const detached = `spawn(${JSON.stringify(script())}, { shell: true, detached: true, stdio: "ignore" }); process.exit()`;
    for (const [index, end] of [...ends.map((one) => `${background}; ${one}`), detached].entries()) {
      const call = runProgram(`
        import { execSync, spawn } from "node:child_process";
        const client = new Client({ endpoints: "${endpoints}", stopTimeoutMs: 600_000 });
        const lock = await client.lock("${name}-${index}", { ttlMs: 600_000 });
        ${end};`);
      const [service] = await Promise.all([connected(), call]);
      await client.withLock(name, async () => equal(await other.tryLock(name, { waitMs: 600 }), null));
      ok(!service.readableEnded, end);
      await once(service.end(), "close");
    }
  },
});
