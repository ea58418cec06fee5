"""Libraries and pools that run the application's code."""

import asyncio
import contextlib
import functools
import signal
import threading
from concurrent.futures import ThreadPoolExecutor
from multiprocessing.pool import ThreadPool

from coordination import AsyncClient, Client, background

from .closing import start
from .common import assert_released, client, endpoints, name, other

SOURCE = """
import asyncio, threading
def in_thread(job):
    threading.Thread(target=lambda: (job(), threading.Event().wait()), daemon=True).start()
def in_pool(pool, job):
    in_thread(lambda: pool.submit(job))
def in_task(job):
    async def run():
        await job()
        await asyncio.Future()
    return asyncio.create_task(run())
async def enter(manager):
    async with manager():
        pass
"""
exec(compile(SOURCE, "site-packages/scheduler.py", "exec"), library := {"__name__": "scheduler"})
in_thread, in_pool, in_task, enter = library["in_thread"], library["in_pool"], library["in_task"], library["enter"]


class Payment:
    def __init__(self):
        self.started, self.finish = threading.Event(), threading.Event()

    def run(self):
        self.started.set()
        self.finish.wait()

    def assert_keeps_lock(self, label):
        was_held = not other.try_lock(name, wait=0.1)
        self.finish.set()
        assert was_held, label
        assert_released()


async def case_scheduled():
    """The library's threads and tasks are endless. They keep the lock only while they run the application's code."""
    import anyio

    async def pay():
        while not payment.finish.is_set():
            await asyncio.sleep(0.01)

    @contextlib.asynccontextmanager
    async def paying():
        await pay()
        yield

    tasks, pool = [], ThreadPoolExecutor()
    async with AsyncClient(endpoints) as own:
        for index, job in enumerate((pay, lambda: enter(paying))):
            payment = Payment()
            await own.with_lock(name, lambda _: tasks.append(in_task(job)))
            await asyncio.to_thread(payment.assert_keeps_lock, index)

        # A worker does not belong to the lock under which its pool has started it.
        async def use_pool(_):
            await anyio.to_thread.run_sync(int)
            with background():
                tasks.append(asyncio.create_task(anyio.to_thread.run_sync(payment.run)))
            await asyncio.to_thread(payment.started.wait)

        payment = Payment()
        try:
            await own.with_lock(name, use_pool)
            await asyncio.to_thread(assert_released)
        finally:
            payment.finish.set()
        await tasks.pop()
    for index, submit in enumerate((in_thread, lambda job: in_pool(pool, job))):
        payment = Payment()
        client.with_lock(name, lambda _: (submit(payment.run), payment.started.wait()))
        payment.assert_keeps_lock(index)
    assert all(task.cancel() for task in tasks)


def case_workers():
    """The workers of pools can be daemon threads, although the application has not declared that."""
    for submit in (functools.partial(in_pool, ThreadPoolExecutor()), ThreadPool(1).apply_async):
        submit((payment := Payment()).run)
        payment.started.wait()
        with Client(endpoints) as own:
            own.lock(name)
        payment.assert_keeps_lock(submit)


def case_idle():
    """Neither the close nor the exit waits for a holder that has ended, an idle worker, or the daemon thread of a library."""
    program = """
import concurrent.futures, signal, sys, threading, coordination
client, pool = coordination.Client(sys.argv[2], ttl=60, stop_timeout=60), concurrent.futures.ThreadPoolExecutor()
(holder := threading.Thread(target=client.campaign, args=(sys.argv[1], "me"))).start()
holder.join()
pool.submit(int).result()
threading.Thread(target=threading.Event().wait, daemon=True).start()
print(flush=True)
client.close()
signal.raise_signal(signal.SIGTERM)
"""
    with start(program) as process:
        try:
            assert process.wait(20) == -signal.SIGTERM and other.leader(name) is None
        finally:
            process.kill()

    # A daemon thread of the application can have received the lock.
    def finish():
        locks[0].wait_lost()
        other.try_lock(name, wait=0.2)
        steps.append("finished")
        locks[0].release()

    locks, steps = [], []
    with Client(endpoints, stop_timeout=60) as own:
        (holder := threading.Thread(target=lambda: locks.append(own.lock(name)))).start()
        holder.join()
        threading.Thread(target=finish, daemon=True).start()
    assert steps
