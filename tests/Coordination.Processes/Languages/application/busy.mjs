// Checks that a busy session moves to the leader of its locks, and loses nothing on the way. The argument is the endpoints.
import { deepEqual, equal, ok } from "node:assert/strict";
import { subscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { Client } from "coordination-client";

const urls = process.argv[2].split(",");
const post = async (url, body) => (await fetch(url, { method: "POST", body: JSON.stringify(body) })).json();
const readStatus = (url) => post(`${url}/v3/maintenance/status`, {});

// The partition of the locks has another leader than the default partition.
const { partition } = await post(`${urls[0]}/v1/partitions`, { prefix: btoa("locks/busy/"), replica_count: 1 });
const leader = urls[partition.replicas[0].member_name.slice(1)];
const others = urls.filter((url) => url !== leader);
const targetID = (await readStatus(others[1])).header.member_id;
while ((await readStatus(leader)).leader !== targetID) {
  await Promise.all(urls.map((url) => post(`${url}/v3/maintenance/transfer-leadership`, { targetID })));
}

const [sessions, searches, warnings] = [[], [], []];
subscribe("http.client.request.start", ({ request }) => {
  ({ "/v1/attach": sessions, "/v1/partitions/routes": searches })[request.path]?.push(`http://${request.getHeader("host")}`);
});
const client = new Client({ endpoints: [...others, leader], ttlMs: 60_000, onWarning: (warning) => warnings.push(warning.message) });
const held = await client.lock("held");
const waiter = client.lock("held");
const tokens = new Map();
const inUse = new Set();
const work = (name) => client.withLock(name, async ({ fencingToken }) => {
  ok(!inUse.has(name) && fencingToken > (tokens.get(name) ?? 0n));
  inUse.add(name);
  tokens.set(name, fencingToken);
  await pause(1);
  inUse.delete(name);
});

// These are 400 acquisitions per second at most.
for (let burst = 0; burst < 8; burst++) {
  await Promise.all([pause(250), ...Array.from({ length: 100 }, (_, caller) => work(`busy/${caller}`))]);
}

// Behind balancers, a search and a session can reach different members.
const balancers = others.map((url) => createServer((socket) => {
  const member = connect(new URL(url).port, "127.0.0.1");
  [socket, member].forEach((one) => one.on("error", () => {}).unref());
  socket.pipe(member).pipe(socket);
}).listen(0, "127.0.0.1").unref());
await Promise.all(balancers.map((balancer) => once(balancer, "listening")));
const balanced = new Client({ endpoints: balancers.map((balancer) => `http://127.0.0.1:${balancer.address().port}`) });
for (let burst = 0; burst < 8; burst++) {
  await Promise.all(Array.from({ length: 512 }, (_, caller) => balanced.withLock(`busy/${caller}`, () => {})));
}

await balanced.close();
deepEqual(searches, []);

// Two callers share each name. They continue after the move, so that it happens with open operations.
await Promise.all(Array.from({ length: 512 }, async (_, caller) => {
  for (let later = 0; later < 5; later += Number(searches.length > 0 && sessions.at(-1) === leader)) {
    await work(`busy/${caller >> 1}`);
  }
}));

equal(held.isLost, false);
await held.release();
await (await waiter).release();
deepEqual(await Promise.all([...tokens.keys()].map((name) => client.holder(name))), [...tokens.keys()].map(() => null));
deepEqual(warnings, []);
await client.close();
