// Compares the Node client with redlock: 64 callers, each with its own name. The arguments are the endpoints and the ports of Redis.
import { Client } from "coordination-client";
import Redis from "ioredis";
import Redlock from "redlock";

// A shared machine changes its speed within seconds, so the ratio is the median of many short pairs of rounds.
const [NAMES, ROUNDS, ROUND_MS, WARM_UP_MS] = [64, 51, 1000, 30_000];
const client = new Client({ endpoints: process.argv[2] });
const servers = process.argv.slice(3).map((port) => new Redis(Number(port), "127.0.0.1"));
const redlock = new Redlock(servers);
const ours = async (name) => (await client.lock(name)).release();
const theirs = async (name) => (await redlock.lock(name, 15_000)).unlock();
const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];

async function measure(cycle, ms) {
  const began = performance.now();
  let cycles = 0;
  await Promise.all(Array.from({ length: NAMES }, async (_, caller) => {
    for (; performance.now() - began < ms; cycles++) {
      await cycle(`benchmark/${caller}`);
    }
  }));
  return Math.round((cycles * 1000) / (performance.now() - began));
}

// The members' JIT compiler needs the longer time.
await measure(ours, WARM_UP_MS);
await measure(theirs, WARM_UP_MS / 10);
const rounds = [];
while (rounds.length < ROUNDS) {
  rounds.push([await measure(ours, ROUND_MS), await measure(theirs, ROUND_MS)]);
}

const [coordination, redis] = [0, 1].map((side) => median(rounds.map((round) => round[side])));
console.log(JSON.stringify({ coordination, redis, ratio: median(rounds.map(([own, other]) => own / other)), rounds }));
await Promise.all([client.close(), ...servers.map((server) => server.quit())]);
