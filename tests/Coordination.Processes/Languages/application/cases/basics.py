"""Locks, leaders, limits and invalid input."""

import asyncio
import gc
import os
import subprocess
import threading
from unittest import mock

from coordination import AsyncClient, Client, LockBusyError, LockLostError, RefusedError

from .common import client, endpoints, name, other, raises, remove


def case_loss():
    raises(LockLostError, "was removed", client.with_lock, name, lambda lock: remove(lock).wait_lost())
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


def case_balanced():
    with subprocess.Popen(["node", "balancer.mjs", endpoints.split(",")[0]], 0, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as balancer:
        with Client(balancer.stdout.readline().decode().strip(), ttl=9) as own:
            locks = [own.lock(f"{name}-{index}") for index in range(10)]
            balancer.stdin.write(b"\n")
            assert other.try_lock(f"{name}-0", wait=12) is None
            assert not any(lock.is_lost for lock in locks)


def case_leader():
    rounds = [lambda _: 1 / 0, lambda leadership: remove(leadership).wait_lost(), lambda _: "done"]
    client.run_as_leader(name, lambda leadership: rounds.pop(0)(leadership))
    assert not rounds and other.leader(name) is None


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
