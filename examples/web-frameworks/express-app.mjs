// A service with a registration, a lock, a leader and discovery. Run it with: PORT=9091 node express-app.mjs
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "coordination-client";
import express from "express";

const client = new Client({ endpoints: process.env.COORDINATION_ENDPOINTS ?? "http://127.0.0.1:2379" });
const app = express();

app.post("/pay/:order", async (request, response) => {
  response.json(await client.withLock(`payments/${request.params.order}`, (lock) => ({ token: `${lock.fencingToken}` })));
});

app.get("/peer", async (_, response) => response.json({ port: (await client.discover("payments")).pick().port }));

const server = app.listen(Number(process.env.PORT ?? 9091), "127.0.0.1");
await once(server, "listening");
const registration = await client.register("payments", { address: "127.0.0.1", port: server.address().port });

// The server serves during the drain, and its last requests still need their locks.
// Keep the listener: with `once`, a second signal or a library such as execa would end the process immediately.
let stopping;
process.on("SIGTERM", () => (stopping ??= registration.close().then(() => server.close(() => client.close()))));

await client.runAsLeader("payments", async ({ signal }) => {
  for (;;) {
    console.log("Settling payments");
    await sleep(10_000, undefined, { signal });
  }
}, { registration });
