// Replays the session scenarios in a folder with the Node client's machine. The folder's README explains the steps.
import { equal, ok } from "node:assert";
import { readdirSync, readFileSync } from "node:fs";
import { Lease } from "./node_modules/coordination-client/dist/session/leases.js";
import { Machine, TICK_MS } from "./node_modules/coordination-client/dist/session/machine.js";
import { Kind } from "./node_modules/coordination-client/dist/session/messages.js";
import { Ticket } from "./node_modules/coordination-client/dist/session/tickets.js";

const nameOf = (operation) => (operation.acquire?.fencingToken ? "resume" : Object.keys(operation)[1]);

function createSteps() {
  let [now, seen, pending] = [0, 0, []];
  const machine = Object.assign(new Machine(() => ["a", "b", "c"], 3000, () => now, () => 0.5), { token: "token" });
  const [leases, lock] = [{}, new Ticket("key", 9000, { leaseId: 1n })];
  const attempts = () => machine.effects.flatMap((effect) => effect.open ?? []);
  const fail = (link, code, words) => machine.receive(link, { events: [], end: { code: Number(code), message: words.join(" ") } });
  const steps = {
    keep: (id, ttl) => machine.keep((leases[id] = new Lease(BigInt(id), ttl * 1000, now))),
    drop: (id) => machine.drop(leases[id]),
    acquire: () => machine.begin(lock),
    release: () => ok(machine.tickets.tryRelease(lock)),
    observe: (length) => Array.from({ length }, () => machine.begin(new Ticket("key", 3000))),
    jump: (seconds) => (now += seconds * 1000),
    idle: (seconds) => steps.pass(seconds, true),
    pass(seconds, responds) {
      for (let ticks = Math.round((seconds * 1000) / TICK_MS); ticks > 0; ticks--) {
        now += TICK_MS;
        machine.tick();
        if (responds && machine.takeRequest()) {
          machine.receive(machine.link, { events: [] });
        }
      }
    },
    "await-attempt"() {
      for (let ticks = 0; !steps.attempts(); ticks++) {
        ok(ticks <= 100);
        steps.sent();
        steps.pass(0.05);
      }
    },
    accept() {
      machine.receive(attempts().at(-1), { events: [] });
      [seen, pending] = [attempts().length, []];
    },
    refuse: (code, ...words) => fail(attempts().at(-1), code, words),
    "refuse-sessions": () => steps.refuse(12),
    break: (code, ...words) => fail(machine.link, code, words),
    answer(name, event) {
      const [kind, failure] = [Kind[event[0].toUpperCase() + event.slice(1)], event === "failed" ? { code: 14, message: "" } : undefined];
      const numbers = pending.filter((one) => nameOf(one) === name).map((one) => one.confirm?.operation ?? one.number);
      pending = pending.filter((one) => nameOf(one) !== name);
      machine.receive(machine.link, { events: numbers.map((number) => ({ number, kind, failure, ttl: 9, fencingToken: 5n })) });
    },
    attempts: () => attempts().slice(seen, (seen = attempts().length)).map((link) => link.address).join(" "),
    message: () => steps.sent(1),
    sent(messages = Infinity) {
      const counts = new Map();
      for (let request; messages-- > 0 && (request = machine.takeRequest()); pending.push(...request)) {
        request.map(nameOf).forEach((name) => counts.set(name, (counts.get(name) ?? 0) + 1));
      }

      return [...counts].map(([name, count]) => (count > 1 ? `${name}*${count}` : name)).join(" ");
    },
    link: () => machine.link.address + (machine.link.isFallback ? " fallback" : ""),
    open: () => `${2 * attempts().length - machine.effects.length}`,
    lease: (id) => (leases[id].remainingMs(now) > 0 ? "alive" : "ended"),
    lock: () => lock.end ?? lock.stage,
    settled: () => (lock.mayArriveLate ? "no" : "yes"),
    credentials: () => (attempts().at(-1).token ? "token" : "password"),
  };
  return steps;
}

for (const file of readdirSync(process.argv[2]).filter((name) => name.endsWith(".txt"))) {
  for (const scenario of readFileSync(`${process.argv[2]}/${file}`, "utf8").split("# ").slice(1)) {
    const [steps, [title, ...lines]] = [createSteps(), scenario.trim().split(/; |\n/)];
    for (const [command, expected] of lines.map((line) => line.split(" = "))) {
      const [verb, ...words] = command.split(" ");
      const result = steps[verb](...words) || "none";
      equal(result, expected ?? result, `${title}: ${command} is ${result}, not ${expected}`);
    }

    console.log(title);
  }
}
