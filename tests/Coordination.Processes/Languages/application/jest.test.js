const { Client } = require("coordination-client");

test("the client works in Jest's sandbox", async () => {
  const client = new Client({ endpoints: process.env.COORDINATION_ENDPOINTS });
  expect(await client.withLock("jest", (lock) => lock.isLost)).toBe(false);
  await client.close();
}, 60_000);
