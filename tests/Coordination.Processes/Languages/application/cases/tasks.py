"""Tasks that outlast their block."""

import asyncio
import logging
import threading
from asyncio import shield
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress
from unittest import TestCase, mock

from coordination import AsyncClient, Client, background

from .common import assert_released, endpoints, is_held, name, other, remove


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
                with background():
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


async def case_tasks():
    async def pay(lock):
        await finish.wait()
        return lock.is_lost

    async def pay_and_queue(lock):
        with background():
            waiter = asyncio.create_task(own.with_lock(name, lambda _: asyncio.sleep(0)))
        return await pay(lock) or waiter.done() or not waiter.cancel()

    async def time_out(lock):
        tasks.append(asyncio.create_task(pay_and_queue(lock)))
        with suppress(asyncio.TimeoutError):
            await asyncio.wait_for(asyncio.Future(), 0.01)

    async def release_finally():
        lock = await own.lock(name)
        try:
            await time_out(lock)
            raise KeyError
        finally:
            await lock.release()

    async def protect(lock):
        tasks.append(asyncio.create_task(pay(lock)))
        caller.cancel()
        await shield(tasks[-1])

    tasks = []
    async with AsyncClient(endpoints, stop_timeout=60) as own:
        for work in (lambda: own.with_lock(name, time_out), release_finally, lambda: own.with_lock(name, protect)):
            finish = asyncio.Event()
            with TestCase().assertLogs("coordination") as logs, mock.patch.object(logging.getLogger("coordination"), "filters", []):
                await asyncio.gather(caller := asyncio.create_task(work()), return_exceptions=True)
                assert await asyncio.to_thread(is_held)
            assert "a task from " in logs.output[0] and "tasks.py:" in logs.output[0] and "background()" in logs.output[0]
            finish.set()
            assert not await tasks.pop()
            assert_released()

        # A cancelled task needs one more turn of the loop. The others wait for the same lock.
        async with own.lock(name):
            asyncio.create_task(asyncio.Event().wait()).cancel()
            tasks = [asyncio.create_task(own.with_lock(name, lambda _: asyncio.sleep(0))), asyncio.create_task(own.lock(name))]
        await (await tasks[1]).release()
        await tasks[0]


async def case_cycle():
    async def credit(account):
        async with own.lock(account):
            pass

    async def debit(source, target):
        async with own.lock(source):
            held.add(source)
            while len(held) < 2:
                await asyncio.sleep(0)
            return asyncio.create_task(credit(target))

    held = set()
    async with AsyncClient(endpoints, stop_timeout=60) as own:
        credits = await asyncio.gather(debit(name, f"{name}-2"), debit(f"{name}-2", name))
        await asyncio.wait_for(asyncio.gather(*credits), 10)

        # Without a cycle, a task that waits for a second lock keeps the first.
        with other.lock(f"{name}-2"):
            async with own.lock(name):
                task = asyncio.create_task(credit(f"{name}-2"))
            assert await asyncio.to_thread(is_held)
        await task


async def case_watcher():
    async def watch(lock):
        await lock.wait_lost()
        return await own.try_lock(name)

    async with AsyncClient(endpoints, stop_timeout=60) as own:
        async with own.lock(name) as lock:
            watcher = asyncio.create_task(watch(lock))
        assert await asyncio.wait_for(watcher, 10) is None
    with Client(endpoints, stop_timeout=60) as own:
        own.with_lock(name, lambda lock: threading.Thread(target=lock.wait_lost).start())
        assert_released()
