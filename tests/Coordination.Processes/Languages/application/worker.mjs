// Runs the commands of the contract tests with the Node client. Worker.cs describes the protocol.
import { ok } from "node:assert";
import { execSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { Client, RefusedError, UnavailableError } from "coordination-client";

const settings = JSON.parse(process.argv[2]);
const client = new Client({
  endpoints: settings.endpoints,
  user: settings.user ?? undefined,
  password: settings.password ?? undefined,
  tls: settings.ca ? { ca: readFileSync(settings.ca), cert: readFileSync(settings.cert), key: readFileSync(settings.key) } : undefined,
  ttlMs: settings.ttl * 1000,
  attemptTimeoutMs: settings.attemptTimeout * 1000,
  requestTimeoutMs: settings.timeout * 1000,
});
const held = new Map();
const cancellations = new Map();

function hold(id, lock) {
  held.set(id, lock);
  return lock?.fencingToken ?? "held";
}

const operations = {
  lock: async ({ id, name }, signal) => hold(id, await client.lock(name, { signal })),
  try: async ({ id, name, value }) => hold(id, await client.tryLock(name, { waitMs: Number(value) })),
  campaign: async ({ id, name, value }, signal) => hold(id, await client.campaign(name, value, { signal })),
  delayed: async ({ id, name }) => hold(id, await client.lock(name, { lockDelayMs: 3_600_000 })),
  async lead({ name, value }) {
    const registration = await client.register(name, { id: value, address: "host" });
    await client.runAsLeader(name, ({ signal }) => once(signal, "abort"), { registration, priority: Number(value) });
  },
  block: ({ name, value }) => client.withLock(name, () => `${execSync(value || `sleep ${settings.ttl + 1}`)}`),
  announced: async ({ name }) => (await client.discover(name)).leader?.id,
  async pick({ name }) {
    const service = await client.discover(name);
    return [...new Set(Array.from({ length: 100 }, () => service.pick().id))].toSorted().join();
  },
  cancel: ({ name }) => cancellations.get(name).abort(),
  release: ({ name }) => held.get(name)[Symbol.asyncDispose](),
  remaining: ({ name }) => (held.get(name).isLost ? 0 : Math.ceil(held.get(name).remainingMs)),
  lost: async ({ name }) => {
    await new Promise((resolve) => held.get(name).onLost(resolve));
    ok(held.get(name).signal.aborted);
  },
  leader: async ({ name }) => (await client.leader(name))?.value,
  async observe({ name, value }) {
    for await (const leader of client.observe(name)) {
      if (leader?.value === value) {
        return leader.fencingToken;
      }
    }
  },
  register: async ({ id, name, value }) => void held.set(id, await client.register(name, { id: "one", address: value, port: 80 })),
  instances: async ({ name }) => (await client.instances(name)).map((one) => `${one.address}:${one.port}`).join(),
};

async function run(command) {
  const cancellation = new AbortController();
  cancellations.set(command.id, cancellation);
  try {
    return String((await operations[command.operation](command, cancellation.signal)) ?? "");
  } catch (error) {
    const known = { cancelled: error.name === "AbortError", refused: error instanceof RefusedError, unavailable: error instanceof UnavailableError };
    return Object.keys(known).find((kind) => known[kind]) ?? error.stack;
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line);
  void run(command).then((result) => console.log(JSON.stringify([command.id, result])));
}

// The process must then exit by itself.
await client.close();
