"""asyncio and its cancellations."""

import asyncio
import json
import threading
import urllib.request
from contextlib import suppress
from unittest import mock

from coordination import AsyncClient, Client, LockLostError

from .common import client, endpoints, name, other, raises, remove


async def case_asyncio():
    async with client.lock_async(name):
        assert other.try_lock(name) is None
    async with await client.lock_async(name):
        pass
    async with AsyncClient(endpoints) as own:
        async with await asyncio.create_task(own.lock(name, ttl=3)) as lock, own.try_lock(name) as second:
            # This blocks the event loop for longer than the TTL.
            assert second is None and other.try_lock(name, wait=4) is None and not lock.is_lost
        with raises(LockLostError, "was removed"):
            await own.with_lock(name, lambda lock: remove(lock) and asyncio.Future())
        started, leaders = asyncio.Event(), []

        async def lead(leadership):
            # A close cancels nothing, so the work can finish its step.
            started.set()
            await leadership.wait_lost()
            leaders.append((await asyncio.to_thread(other.leader, name)).value)

        leading = asyncio.create_task(own.run_as_leader(name, lead, value="me"))
        await started.wait()
    await leading
    assert leaders == ["me"] and other.leader(name) is None


def case_shutdown():
    own, cleaned = AsyncClient(endpoints), []

    async def work(started):
        try:
            started.set()
            await asyncio.Future()
        finally:
            cleaned.append(await asyncio.to_thread(other.try_lock, name))

    async def main():
        started = asyncio.Event()
        task = asyncio.create_task(own.with_lock(name, lambda _: work(started)))
        await started.wait()
        return task

    for _ in range(10):
        assert asyncio.run(main()).cancelled()
    assert cleaned == [None] * 10


async def case_swallowed():
    async def work(lock):
        # TaskGroup and timeouts can leave the task's count of cancellations raised.
        asyncio.current_task().cancel()
        for _ in range(2):
            with suppress(asyncio.CancelledError):
                await asyncio.Future()
            remove(lock)
        await asyncio.Future()

    async with AsyncClient(endpoints) as own:
        with raises(LockLostError, "was removed"):
            await own.with_lock(name, work)


async def case_subtask():
    rounds = [asyncio.create_task(asyncio.sleep(0)) for _ in range(2)]
    rounds[0].cancel()
    async with AsyncClient(endpoints) as own:
        await own.run_as_leader(name, lambda _: rounds.pop(0))
        await own.run_as_leader(name, rounds.append)
    assert len(rounds) == 1


async def case_cancellations():
    async with AsyncClient(endpoints) as own:
        attempts = (asyncio.wait_for(own.with_lock(name, lambda _: asyncio.sleep(0)), ms / 1000) for ms in range(1, 200))
        await asyncio.gather(*attempts, return_exceptions=True)
        assert await own.try_lock(name, wait=10)


async def case_leftovers():
    """A client with its own TTL, by which the case finds its leases, cancels calls during their grants."""
    def post(path, body):
        with urllib.request.urlopen(endpoints.split(",")[0] + path, json.dumps(body).encode()) as response:
            return json.load(response)

    async with AsyncClient(endpoints, ttl=602) as own, own.lock(name):
        for _ in range(10):
            calls = [asyncio.ensure_future(own.with_lock(f"{name}-{index}", lambda _: asyncio.sleep(0))) for index in range(20)]
            await asyncio.wait(calls, timeout=0.002)
            for call in calls:
                call.cancel()
            await asyncio.wait(calls)
    while "602" in [post("/v3/lease/timetolive", one).get("grantedTTL") for one in post("/v3/lease/leases", {}).get("leases", [])]:
        pass


async def case_batch():
    def batch(leadership):
        steps.append("start")
        if len(steps) == 1:
            remove(leadership)
            assert not second.wait(2)
        second.set()
        steps.append("end")

    steps, second = [], threading.Event()
    async with AsyncClient(endpoints) as own:
        await own.run_as_leader(name, lambda leadership: asyncio.to_thread(batch, leadership))
    assert steps == ["start", "end"] * 2


async def case_autospec():
    """These are all the methods that were coroutine functions in release 0.3."""
    for fake in (mock.create_autospec(Client, instance=True), mock.create_autospec(Client)(endpoints), mock.Mock(spec=Client)):
        await fake.lock_async(name)
        await fake.campaign_async(name, "me")
    with mock.patch.object(client, "lock_async"), mock.patch.object(Client, "campaign_async", autospec=True):
        await client.lock_async(name)
        await client.campaign_async(name, "me")
