// Compiled with each module setting of TypeScript. The argument is the endpoints.
import { Client, type Lock } from "coordination-client";

async function main(): Promise<void> {
  await using client = new Client({ endpoints: process.argv[2]! });
  await using lock: Lock = await client.lock("typed");
  const token: bigint = await client.withLock("typed/inner", (inner) => inner.fencingToken);
  console.log(token > lock.fencingToken);
}

void main();
