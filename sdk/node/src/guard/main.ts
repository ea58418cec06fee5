// The guard's own process. It reads requests from its input, and writes reports, as lines of JSON. The end of its input is the end of
// the holder. Its arguments are the holder's id, its status as JSON, and "witness" if one runs.
import { Socket } from "node:net";
import { createInterface } from "node:readline";
import { Guard } from "./guard.js";
import type { Answer, Message, Report } from "./order.js";
import type { Status } from "./processes.js";
import { Renewers } from "./renewers.js";
import { Table } from "./table.js";

/** A signal that ends the holder and its witness reaches them at slightly different times. */
const WITNESS_MS = 30;

const [, holder, status, witness] = process.argv;
const table = new Table(Number(holder), JSON.parse(status!) as Status);
const write = (message: Report | Answer) => process.stdout.write(`${JSON.stringify(message)}\n`);
const guard = new Guard(table, write);
const renewers = new Renewers(table.holder, (hold) => guard.update(hold));

for (const signal of ["SIGTERM", "SIGINT", "SIGHUP", "SIGQUIT"]) {
  process.on(signal, () => guard.spare(false));
}

if (witness) {
  new Socket({ fd: 3 }).on("error", () => {}).on("close", () => guard.spare(true)).resume();
}

setInterval(() => {}, 3_600_000);
process.stdout.on("error", () => {}).write("\n");

// "killall node" must not end it.
process.title = "coordination-guard";
process.stdin.on("error", () => {}).on("close", () => {
  void renewers.stop();
  setTimeout(() => guard.finish(() => process.exit()), WITNESS_MS);
});
createInterface(process.stdin).on("error", () => {}).on("line", (line) => {
  try {
    receive(JSON.parse(line) as Message);
  } catch {
    // The holder has died in the middle of a line.
  }
});

function receive(message: Message): void {
  if (typeof message === "number" || "id" in message) {
    guard.receive(message);
  } else if ("locks" in message) {
    renewers.start(message);
  } else {
    void renewers.stop().then((renewals) => write({ question: message.question, renewals }));
  }
}
