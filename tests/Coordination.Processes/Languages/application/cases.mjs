// The clients and helpers of the cases for Node. The arguments are the name of a case and the endpoints.
import { equal } from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { promisify } from "node:util";
import { Client } from "coordination-client";

export const [name, endpoints] = [`node-${process.argv[2]}`, process.argv[3]];
export const warnings = [];
export const client = new Client({ endpoints, stopTimeoutMs: 200, onWarning: (warning) => warnings.push(warning.message) });
export const other = new Client({ endpoints });
export const stopped = (lock) => lock.signal.aborted || once(lock.signal, "abort");
export const remove = ({ key }) =>
  fetch(`${endpoints.split(",")[0]}/v3/kv/deleterange`, { method: "POST", body: `{"key":"${Buffer.from(key).toString("base64")}"}` });

/** Asserts that a call keeps the lock until `finish` ends its work. */
export async function assertHeldUntil(call, finish) {
  const ended = call.catch(() => {});
  equal(await other.tryLock(name, { waitMs: 250 }), null);
  finish();
  await ended;
  await (await other.tryLock(name)).release();
}

// The shell's child runs until the test closes its connection, or until it is terminated.
export const script = (first = "") => `bash -c '${first} exec cat </dev/tcp/127.0.0.1/${server.address().port}'; true`;
export const connected = async () => (await once(server, "connection"))[0].resume();

export const runProgram = (program) =>
  promisify(execFile)(process.execPath, ["--input-type=module", "-e", `import { Client } from "coordination-client"; ${program}`]);

export async function using(lock, work) {
  await using held = lock;
  return await work(held);
}

// As in a service, the event loop is never empty.
export const server = createServer().listen(0, "127.0.0.1");
await once(server, "listening");

export async function runCase(cases) {
  await cases[process.argv[2]]();
  await Promise.all([client.close(), other.close()]);
  server.close();
}
