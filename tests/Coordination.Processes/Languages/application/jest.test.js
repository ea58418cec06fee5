const { spawn } = require("node:child_process");
const { Client } = require("coordination-client");

test("the client works in Jest's sandbox", async () => {
  const client = new Client({ endpoints: process.env.COORDINATION_ENDPOINTS });
  expect(await client.withLock("jest", (lock) => lock.isLost)).toBe(false);
  expect((await client.withLock("jest", (lock) => lock.track(spawn("sleep", ["0.1"])))).exitCode).toBe(0);
  const lock = await client.lock("jest");
  await client.close();
  expect(lock.remainingMs).toBe(0);
}, 60_000);
