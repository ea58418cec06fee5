"""Locks, leaders, limits and invalid input."""

import asyncio
import base64
import ctypes
import gc
import json
import os
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request
from unittest import mock

from coordination import AsyncClient, Client, LockBusyError, LockLostError, RefusedError

from .common import client, endpoints, name, other, raises, remove


def case_loss():
    reason = r"was removed \(removed by another client\)$"
    raises(LockLostError, reason, client.with_lock, f"{name}/ä &?", lambda lock: remove(lock).wait_lost())
    raises(ZeroDivisionError, "zero", client.with_lock, name, lambda _: 1 / 0)
    assert client.with_lock(name, lambda _: 7) == 7


def case_holder():
    def work(lock):
        (waiter := threading.Thread(target=lambda: other.lock(name).release())).start()
        lock.wait_lost()
        while not ((holder := other.holder(name)).acquired_at and holder.waiters):
            pass
        assert (holder.fencing_token, holder.pid, holder.waiters) == (lock.fencing_token, os.getpid(), 1) and lock.remaining > 0
        waiters.append(waiter)

    # A lock with a longer name is no waiter.
    waiters = []
    with client.lock(f"{name}/a"):
        assert other.holder(name) is None
        raises(LockLostError, "exceeded its max_hold", client.with_lock, name, work, max_hold=0.3)
    waiters.pop().join()
    assert client.with_lock(name, lambda _: 7, max_hold=600) == 7


def case_nested():
    """A waiter names the locks that it holds, so that the doctor finds deadlocks. Long names do not all fit."""
    def read_holds():
        with client.lock(name) as lock:
            body = json.dumps({"key": base64.b64encode(lock.key.encode()).decode()}).encode()
            with urllib.request.urlopen(f"{endpoints.split(',')[0]}/v3/kv/range", body) as response:
                return json.loads(base64.b64decode(json.load(response)["kvs"][0]["value"])).get("holds")

    with client.campaign(name, "me"), client.lock(f"{name}-outer") as outer:
        assert read_holds() == {outer.key: str(outer.fencing_token)}
        with client.lock(name.ljust(255, "€")), client.lock(name.ljust(254, "€")) as last:
            assert list(read_holds()) == [last.key]
    assert read_holds() is None


def case_confirmed():
    """The timeline takes a leader without this field for a candidate that may have died before its turn."""
    with client.campaign(name, "me") as leadership:
        body = json.dumps({"key": base64.b64encode(".holders/".join(leadership.key.rsplit("/", 1)).encode()).decode()}).encode()
        while True:
            with urllib.request.urlopen(f"{endpoints.split(',')[0]}/v3/kv/range", body) as response:
                if any(b'"acquired"' in base64.b64decode(one["value"]) for one in json.load(response).get("kvs", [])):
                    return


def case_balanced():
    with subprocess.Popen(["node", "balancer.mjs", endpoints.split(",")[0]], 0, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as balancer:
        with Client(balancer.stdout.readline().decode().strip(), ttl=9) as own:
            locks = [own.lock(f"{name}-{index}") for index in range(10)]
            balancer.stdin.write(b"\n")
            assert other.try_lock(f"{name}-0", wait=12) is None
            assert not any(lock.is_lost for lock in locks)


def case_reasons():
    def read(timeline, count):
        while True:
            with urllib.request.urlopen(f"{endpoints.split(',')[0]}/v1/timeline?name={timeline}") as response:
                if len(ended := [entry for entry in json.load(response)["entries"] if entry.get("end")]) == count:
                    return [f"{entry['reason']} {entry['detail']}".strip() for entry in reversed(ended)]

    def fail():
        raise OSError("\udcff is full")

    async def fail_async():
        async with AsyncClient(endpoints) as own, own.lock(name):
            raise KeyError(7)

    rounds = [fail, str]
    client.run_as_leader(name, lambda _: rounds.pop(0)())
    assert read(f"elections/{name}", 2) == ["failed OSError: ? is full", "released"]

    with tempfile.TemporaryDirectory() as folder:
        crash = f"coordination.Client({endpoints!r}, session_directory={folder!r}, ttl=600).lock({name!r}); os.kill(os.getpid(), 9)"
        subprocess.run([sys.executable, "-c", f"import coordination, os; {crash}"])
        with Client(endpoints, session_directory=folder) as restarted:
            restarted.lock(name).release()

    # The holder gives up before the cluster does. This call keeps the interpreter lock, and so stops the renewals.
    with client.lock(name, ttl=5, lock_delay=1) as lock:
        while not lock.is_lost:
            ctypes.PyDLL(None).usleep(int(lock.remaining * 1e6))
    assert read(f"locks/{name}", 3) == ["crashed", "released", "expired"]

    # A failure is a release, so no lock delay follows.
    raises(OSError, "is full", client.with_lock, name, lambda _: fail(), lock_delay=600)
    raises(KeyError, "7", lambda: asyncio.run(fail_async()))
    raises(LockLostError, "max_hold", client.with_lock, name, lambda lock: lock.wait_lost(), max_hold=0.05)
    assert read(f"locks/{name}", 6)[3:] == ["failed OSError: ? is full", "failed KeyError: 7", "failed it exceeded its maximum hold time"]


def case_leader():
    rounds = [lambda _: 1 / 0, lambda leadership: remove(leadership).wait_lost(), lambda _: "done"]
    client.run_as_leader(name, lambda leadership: rounds.pop(0)(leadership))
    assert not rounds and other.leader(name) is None

    # Work that resigns is repeated after a pause.
    starts = []
    client.run_as_leader(name, lambda leadership: starts.append(time.monotonic()) or starts[1:] or leadership.release())
    assert starts[1] - starts[0] > 0.9


async def case_sizes():
    names, value = [f"{name}-{index}".ljust(255, "€") for index in range(130)], "ä" * 2048
    async with AsyncClient(endpoints) as own, own.lock(names[0]):
        held = await asyncio.gather(*(own.campaign(one, value) for one in names))
        assert other.leader(names[0]).value == value
        await asyncio.gather(*(lock.release() for lock in held))


def case_input():
    with client.lock(name) as lock:
        raises(RuntimeError, "one acquisition", lock.__enter__)
    (lock := client.lock(name)).release()
    raises(RuntimeError, "one acquisition", lock.__enter__)
    raises(ValueError, "endpoints is empty", Client, None)
    raises(ValueError, "give a number of seconds", Client, endpoints, ttl="15s")
    raises(RefusedError, "leave it out", client.lock, "locks/a")
    raises(RefusedError, "name: is longer", client.lock, "a" * 256)
    raises(RefusedError, "value: is longer", client.campaign, name, "ä" * 2049)
    raises(TypeError, "use AsyncClient", client.with_lock, name, asyncio.sleep)
    raises(TypeError, "generator", client.with_lock, name, lambda _: (yield))
    raises(LockBusyError, "still held", client.with_lock, name, lambda _: other.with_lock(name, print, wait=0.001))
    raises(ValueError, "whole number", client.run_as_leader, name, print, priority=0.5)
    raises(RefusedError, "address", client.register, name, address="")


def case_collected():
    with Client(endpoints).lock(name) as lock:
        gc.collect()
        (thread,) = (one for one in threading.enumerate() if one.name == "coordination")
        assert other.try_lock(name, wait=0.2) is None and not lock.is_lost
    thread.join()


def case_frozen():
    with mock.patch("time.monotonic", lambda: 0.0), client.lock(name):
        assert other.try_lock(name, wait=0.1) is None
