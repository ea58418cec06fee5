"""Replays the session scenarios in a folder with the Python client's machine. The folder's README explains the steps."""

import re
import sys
from collections import Counter
from pathlib import Path

from coordination._session.leases import Lease
from coordination._session.machine import TICKS_PER_SECOND, Machine
from coordination._session.messages import Event, Kind, Response, Status
from coordination._session.tickets import Ticket


def name_of(operation):
    return "resume" if operation.get("acquire", {}).get("fencing_token") else list(operation)[1]


class Replay:
    def __init__(self):
        self.ticks, self.seen, self.pending, self.leases = 0, 0, [], {}
        self.machine = Machine(lambda: ["a", "b", "c"], 3, self.now, lambda: 0.5)
        self.machine.token = "token"
        self.lock = Ticket("key", 9, {"lease_id": 1})

    def now(self):
        return self.ticks / TICKS_PER_SECOND

    def run(self, verb, first="", rest=""):
        machine = self.machine
        attempts = [link for action, link, _ in machine.effects if action == "open"]
        match verb:
            case "keep":
                machine.keep(self.leases.setdefault(first, Lease(int(first), int(rest), self.now())))
            case "drop":
                machine.drop(self.leases[first])
            case "acquire":
                machine.begin(self.lock)
            case "release":
                assert machine.tickets.try_release(self.lock)
            case "observe":
                for _ in range(int(first)):
                    machine.begin(Ticket("key", 3))
            case "pass" | "idle" | "jump":
                self.advance(verb, float(first))
            case "await-attempt":
                deadline = self.ticks + 100
                while not self.run("attempts"):
                    assert self.ticks <= deadline
                    self.run("sent")
                    self.advance("pass", 0.05)
            case "accept":
                machine.receive(attempts[-1], Response())
                self.seen, self.pending = len(attempts), []
            case "refuse" | "refuse-sessions" | "break":
                machine.receive(machine.link if verb == "break" else attempts[-1], Response(end=Status(int(first or 12), rest)))
            case "answer":
                self.answer(first, Kind[rest.upper()])
            case "attempts":
                new, self.seen = attempts[self.seen:], len(attempts)
                return " ".join(link.address for link in new)
            case "sent" | "message":
                sent = sum(iter(machine.take_request, None), []) if verb == "sent" else machine.take_request()
                self.pending += sent
                return " ".join(f"{name}*{count}" if count > 1 else name for name, count in Counter(map(name_of, sent)).items())
            case _:
                return {
                    "link": lambda: machine.link.address + (" fallback" if machine.link.is_fallback else ""),
                    "open": lambda: str(2 * len(attempts) - len(machine.effects)),
                    "lease": lambda: "alive" if self.leases[first].remaining(self.now()) else "ended",
                    "lock": lambda: self.lock.end or self.lock.stage,
                    "settled": lambda: "no" if self.lock.may_arrive_late else "yes",
                    "credentials": lambda: "token" if attempts[-1].token else "password",
                }[verb]()

    def advance(self, verb, seconds):
        for _ in range(round(seconds * TICKS_PER_SECOND)):
            self.ticks += 1
            if verb != "jump":
                self.machine.tick()
            if verb == "idle" and self.machine.take_request() is not None:
                self.machine.receive(self.machine.link, Response())

    def answer(self, name, kind):
        numbers = [one["confirm"]["operation"] if "confirm" in one else one["number"] for one in self.pending if name_of(one) == name]
        self.pending = [one for one in self.pending if name_of(one) != name]
        failure = Status(14, "") if kind == Kind.FAILED else None
        self.machine.receive(self.machine.link, Response([Event(number, kind, 5, failure=failure, ttl=9) for number in numbers]))


for path in Path(sys.argv[1]).glob("*.txt"):
    for scenario in path.read_text().split("# ")[1:]:
        replay, (title, *steps) = Replay(), re.split("; |\n", scenario.strip())
        for command, _, expected in (step.partition(" = ") for step in steps):
            result = replay.run(*command.split(" ", 2)) or "none"
            assert expected in ("", result), f"{title}: {command} is {result}, not {expected}"
        print(title)
