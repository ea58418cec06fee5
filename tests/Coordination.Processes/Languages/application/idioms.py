"""The ways in which Python programs use the client. The arguments are the name of a case and the endpoints."""

import asyncio
import base64
import gc
import logging
import multiprocessing
import os
import signal
import sys
import threading
import urllib.request
from asyncio import shield
from concurrent.futures import ThreadPoolExecutor, TimeoutError as PoolTimeout, wait
from contextlib import suppress
from unittest import TestCase, mock

from coordination import AsyncClient, Client, LockBusyError, LockLostError, RefusedError, background

name, endpoints = f"python-{sys.argv[1]}", sys.argv[2]
client, other = Client(endpoints, stop_timeout=0.2), Client(endpoints)
raises = TestCase().assertRaisesRegex
logging.getLogger("coordination").addFilter(lambda record: "background task" in record.msg)


def remove(lock):
    body = b'{"key":"%s"}' % base64.b64encode(lock.key.encode())
    urllib.request.urlopen(f"{endpoints.split(',')[0]}/v3/kv/deleterange", body).close()
    return lock


def case_sigterm():
    signal.signal(signal.SIGTERM, lambda *_: client.close())
    with client.lock(name) as lock:
        signal.raise_signal(signal.SIGTERM)
        assert lock.is_lost and lock.remaining > 0
        assert other.try_lock(name, wait=0.5) is None
    other.try_lock(name).release()


def case_unreleased():
    lost = threading.Event()
    client.lock(name).on_lost(lost.set)
    client.close()
    assert lost.wait(60) and other.try_lock(name) is None


def case_loss():
    raises(LockLostError, "was removed", client.with_lock, name, lambda lock: remove(lock).wait_lost())
    raises(ZeroDivisionError, "zero", client.with_lock, name, lambda _: 1 / 0)
    assert client.with_lock(name, lambda _: 7) == 7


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


def case_fork():
    service = client.discover(name)
    with client.register(name, address="parent") as registration, client.lock(name) as lock:
        if os.fork() == 0:
            assert lock.is_lost and lock.wait_lost() and not registration.is_registered and client.try_lock(name) is None
            client.register(name, address="child")
            assert len(service.instances) == 2
            client.register(name, address="later")
            while len(service.instances) < 3:
                client.leader(name)
            sys.exit()
        assert os.wait()[1] == 0
        assert not lock.is_lost and other.try_lock(name) is None and [one.address for one in other.instances(name)] == ["parent"]
    with multiprocessing.get_context("fork").Pool(3) as pool:
        assert len(set(pool.map(take_token, [name] * 30))) == 30
        raises(RefusedError, "leave it out", pool.apply, take_token, ["locks/a"])


def case_uwsgi():
    with client.lock(name) as lock:
        # uWSGI forks without Python's hooks.
        with mock.patch("coordination._core._cores", set()):
            child = os.fork()
        if child == 0:
            assert lock.is_lost and client.try_lock(name) is None
            sys.exit()
        assert os.wait()[1] == 0 and not lock.is_lost and other.try_lock(name) is None


def case_collected():
    with Client(endpoints).lock(name) as lock:
        gc.collect()
        (thread,) = (one for one in threading.enumerate() if one.name == "coordination")
        assert other.try_lock(name, wait=0.2) is None and not lock.is_lost
    thread.join()


def case_frozen():
    with mock.patch("time.monotonic", lambda: 0.0), client.lock(name):
        assert other.try_lock(name, wait=0.1) is None


def case_unawaited():
    async def work():
        for _ in range(10):
            (await client.lock_async(name)).release()
            client.try_lock(name).release()

    worker = multiprocessing.get_context("fork").Process(target=lambda: asyncio.run(work()))
    worker.start()
    worker.join()
    assert worker.exitcode == 0
    other.try_lock(name).release()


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


def take_token(name):
    return client.with_lock(name, lambda lock: lock.fencing_token)


async def case_cancellations():
    async with AsyncClient(endpoints) as own:
        attempts = (asyncio.wait_for(own.with_lock(name, lambda _: asyncio.sleep(0)), ms / 1000) for ms in range(1, 200))
        await asyncio.gather(*attempts, return_exceptions=True)
        assert await own.try_lock(name, wait=10)


async def case_threads():
    import anyio

    loop, attempts = asyncio.get_running_loop(), []

    def pay(started):
        loop.call_soon_threadsafe(started.set)
        attempts.append(other.try_lock(name, wait=0.5))

    async def use(scope, executor, started):
        async with scope(name):
            await loop.run_in_executor(executor, pay, started)

    async def release_finally(started):
        (lock,) = await asyncio.gather(own.lock(name))
        try:
            await asyncio.shield(asyncio.to_thread(pay, started))
        finally:
            await asyncio.shield(lock.release())

    async def ignore_cancellation(started):
        with await client.lock_async(name), suppress(asyncio.CancelledError):
            await asyncio.to_thread(pay, started)

    pool = ThreadPoolExecutor()
    with client.lock(name), raises(PoolTimeout, "^"):
        pool.submit(lambda: pool.submit(pay, asyncio.Event()).result(0)).result()
    try:
        raise KeyError
    except KeyError:
        with client.lock(name):
            assert attempts.pop() is None
            later = pool.submit(take_token, name)
    assert later.result()

    async with AsyncClient(endpoints) as own:
        for work in (
            release_finally, ignore_cancellation,
            lambda started: own.with_lock(name, lambda _: asyncio.to_thread(pay, started)),
            lambda started: own.with_lock(name, lambda _: asyncio.shield(asyncio.to_thread(pay, started))),
            lambda started: own.with_lock(name, lambda _: asyncio.wrap_future(ThreadPoolExecutor().submit(pay, started))),
            lambda started: own.with_lock(name, lambda _: anyio.to_thread.run_sync(pay, started)),
            lambda started: use(own.lock, ThreadPoolExecutor(), started),
            lambda started: use(client.lock_async, None, started),
        ):
            task = asyncio.create_task(work(started := asyncio.Event()))
            await started.wait()
            while task.cancel():
                await asyncio.wait([task], timeout=0.05)
            async with own.lock(name):
                assert attempts.pop() is None


async def case_shielded():
    def block():
        attempts.append(other.try_lock(name, wait=0.4))

    async def pay():
        attempts.append(await own.try_lock(name, wait=0.4))

    async def clean_up():
        try:
            await asyncio.Future()
        finally:
            await pay()

    attempts, loop, endless = [], asyncio.get_running_loop(), asyncio.create_task(asyncio.Event().wait())
    async with AsyncClient(endpoints) as own:
        for work in (
            lambda: shield(pay()), lambda: asyncio.shield(asyncio.gather(pay())), lambda: shield(loop.run_in_executor(None, block)),
            lambda: asyncio.gather(asyncio.Future(), clean_up()), lambda: asyncio.wait([asyncio.create_task(pay()), endless]),
            lambda: asyncio.sleep(0, wait([ThreadPoolExecutor().submit(block)], 0)), lambda: next(asyncio.as_completed([pay()])),
            lambda: asyncio.wait([asyncio.create_task(pay())], timeout=0, return_when=asyncio.FIRST_COMPLETED),
            lambda: asyncio.wait([asyncio.wrap_future(ThreadPoolExecutor().submit(block))]),
        ):
            async with own.lock(name):
                unjoined = asyncio.create_task(asyncio.Event().wait())
                with suppress(asyncio.TimeoutError):
                    await asyncio.wait_for(work(), 0.05)
            async with own.lock(name):
                assert attempts.pop() is None and unjoined.cancel()
        with suppress(asyncio.CancelledError):
            async with own.lock(name):
                payment = asyncio.create_task(pay())
                raise asyncio.CancelledError
        await payment
        assert attempts == [None]


async def case_leftovers():
    library = {"__name__": "driver", "asyncio": asyncio}
    exec(compile("def connect(): return asyncio.create_task(asyncio.Event().wait())", "site-packages/driver.py", "exec"), library)

    async def lead(leadership):
        ended.append(all(task.done() for task in tasks) and all(process.returncode for process in processes))
        if len(ended) < 3:
            with background():
                detached.append(asyncio.create_task(asyncio.Event().wait()))
            detached.append(library["connect"]())
            tasks.extend(asyncio.create_task(asyncio.Event().wait()) for _ in range(2))
            processes.append(await asyncio.create_subprocess_exec("sleep", "100"))
            if len(ended) == 1:
                raise KeyError
            remove(leadership)
            await tasks[-1]

    ended, tasks, processes, detached = [], [], [], []
    async with AsyncClient(endpoints, stop_timeout=0.2) as own:
        await own.run_as_leader(name, lead)
    assert ended == [True] * 3 and all(task.cancel() for task in detached)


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

        async def lead(_):
            try:
                started.set()
                await asyncio.Future()
            finally:
                leaders.append((await asyncio.to_thread(other.leader, name)).value)

        leading = asyncio.create_task(own.run_as_leader(name, lead, value="me"))
        await started.wait()
    await leading
    assert leaders == ["me"] and other.leader(name) is None


with client, other:
    if coroutine := globals()[f"case_{sys.argv[1]}"]():
        asyncio.run(coroutine)
