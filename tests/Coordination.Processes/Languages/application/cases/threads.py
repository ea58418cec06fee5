"""Threads that continue after their await was interrupted."""

import asyncio
import multiprocessing
import os
import sys
import threading
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from contextlib import suppress
from types import ModuleType

from coordination import AsyncClient

from .common import client, endpoints, is_held, name, other


async def case_threads():
    import anyio
    from anyio import to_thread

    sys.modules["importer"] = importer = ModuleType("importer")
    importer.run_sync = to_thread.run_sync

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

    async with AsyncClient(endpoints) as own:
        for work in (
            release_finally, ignore_cancellation,
            lambda started: own.with_lock(name, lambda _: asyncio.to_thread(pay, started)),
            lambda started: own.with_lock(name, lambda _: asyncio.shield(asyncio.to_thread(pay, started))),
            lambda started: own.with_lock(name, lambda _: anyio.to_thread.run_sync(pay, started)),
            lambda started: own.with_lock(name, lambda _: importer.run_sync(pay, started)),
            lambda started: use(own.lock, ThreadPoolExecutor(), started),
            lambda started: use(client.lock_async, None, started),
        ):
            task = asyncio.create_task(work(started := asyncio.Event()))
            await started.wait()
            while task.cancel():
                await asyncio.wait([task], timeout=0.05)
            async with own.lock(name):
                assert attempts.pop() is None


def case_abandoned():
    """A timeout does not wait for its thread, but the release does. A thread without an interruption keeps nothing."""
    import uvloop

    async def fail():
        raise KeyError

    async def main():
        loop = asyncio.get_running_loop()
        async with AsyncClient(endpoints) as own:
            for work in (
                lambda: asyncio.wait_for(asyncio.to_thread(os.read, reader, 1), 0.1),
                lambda: asyncio.wait_for(loop.run_in_executor(workers, os.read, reader, 1), 0.1),
                lambda: asyncio.gather(asyncio.to_thread(os.read, reader, 1), fail()),
            ):
                with suppress(KeyError):
                    async with own.lock(name):
                        with suppress(asyncio.TimeoutError):
                            await work()
                was_held = is_held()

                # A thread that starts after the block is no work, even if its await is interrupted.
                loop.run_in_executor(None, (finish := threading.Event()).wait).cancel()
                loop.run_in_executor(None, finish.wait)
                os.write(writer, b"x")
                lock = other.try_lock(name, wait=20)
                finish.set()
                assert was_held and lock, (loop, work)
                lock.release()
            async with own.lock(name):
                loop.run_in_executor(None, (finish := threading.Event()).wait)
            lock = other.try_lock(name)
            finish.set()
            lock.release()

    reader, writer = os.pipe()
    with ProcessPoolExecutor(1, multiprocessing.get_context("fork")) as workers:
        workers.submit(int).result()
        for loop in (asyncio.new_event_loop(), uvloop.new_event_loop()):
            loop.run_until_complete(main())
            loop.close()
