// What the commands of a lock in Node may do after a failure, a loss or a release.
import { equal, ok, rejects } from "node:assert/strict";
import { exec, execSync } from "node:child_process";
import { once } from "node:events";
import { promisify } from "node:util";
import { Client, LockLostError } from "coordination-client";
import {
  assertHeldUntil, client, connected, endpoints, name, other, remove, runCase, runProgram, script, stopped, using,
} from "./cases.mjs";
import { outside } from "./processes.mjs";

const command = promisify(exec);

await runCase({
  /** After a failure, a branch of the work starts its next command. A shared queue starts one for another lock. */
  async branches() {
    for (const hold of [(work) => client.withLock(name, work), async (work) => using(await client.lock(name), work)]) {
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
    await neighbour.release();
  },
});
