"""Threads and pool jobs that outlast their block."""

import asyncio
import multiprocessing
import os
import signal
import subprocess
import sys
import threading
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor, TimeoutError as PoolTimeout
from contextlib import suppress

from coordination import AsyncClient, Client

from .common import assert_released, client, endpoints, is_held, name, other, raises, take_token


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


def case_join():
    def interrupt():
        signal.pthread_kill(threading.main_thread().ident, signal.SIGTERM)
        finish.wait()

    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    finish = threading.Event()
    with suppress(SystemExit), client.lock(name):
        (thread := threading.Timer(0.2, interrupt)).daemon = True
        thread.start()
        thread.join()
    assert is_held()
    finish.set()
    assert_released()


def case_handed():
    def release(lock, finish):
        finish.wait()
        lock.release()

    def enter(lock, finish):
        with lock:
            finish.wait()

    with ThreadPoolExecutor() as pool:
        for work in (release, enter):
            first, second = threading.Event(), threading.Event()
            pool.submit(work, client.lock(name), first)
            raises(PoolTimeout, "^", pool.submit(work, client.lock(f"{name}-2"), second).result, 0)
            first.set()
            lock = other.try_lock(name, wait=20)
            second.set()
            lock.release()


async def case_released():
    """Programs for release 0.3 start endless work under a lock, and fill a pool with waiters."""
    finish = threading.Event()
    with ThreadPoolExecutor(3) as pool, Client(endpoints, stop_timeout=60) as own:
        try:
            with await own.lock_async(name):
                threading.Thread(target=finish.wait, daemon=True).start()
                threading.Timer(0, finish.wait).start()
                pool.submit(finish.wait)
                task, process = asyncio.create_task(asyncio.Event().wait()), subprocess.Popen("cat", stdin=subprocess.PIPE)
            assert_released()
            assert process.poll() is None and task.cancel()
            process.communicate()
            with own.lock(name):
                tokens = pool.map(take_token, [name] * 5)
            assert len(set(tokens)) == 5
        finally:
            finish.set()
    with suppress(KeyError), client.lock(name) as lock:
        threading.Thread(target=lock.wait_lost).start()
        raise KeyError
    assert_released()


def case_interrupted():
    """The block ends without an exception, but its work was interrupted."""
    def close(own):
        threading.Thread(target=os.read, args=(reader, 1)).start()
        own.close()

    def time_out(_):
        raises(PoolTimeout, "^", pool.submit(os.read, reader, 1).result, 0)

    def terminate(_):
        process = subprocess.Popen("trap '' TERM; echo; exec head -c 1", shell=True, stdin=reader, stdout=subprocess.PIPE)
        process.stdout.readline()
        process.terminate()

    reader, writer = os.pipe()
    with ProcessPoolExecutor(1, multiprocessing.get_context("fork")) as pool:
        pool.submit(int).result()
        for work in (close, time_out, terminate):
            with (own := Client(endpoints, stop_timeout=0.1)).lock(name):
                work(own)
            was_held = is_held()
            os.write(writer, b"x")
            assert was_held, work
            assert_released()


async def case_callbacks():
    def record(_):
        attempts.append(other.try_lock(name, wait=0.3))

    def submit(callback):
        finish = threading.Event()
        pool.submit(finish.wait).add_done_callback(callback)
        finish.set()

    attempts = []
    with ThreadPoolExecutor() as pool:
        async with AsyncClient(endpoints) as own:
            for work in (
                lambda _: submit(record), lambda _: submit(lambda _: pool.submit(record, None)),
                lambda _: asyncio.create_task(asyncio.sleep(0.02)).add_done_callback(record),
            ):
                await own.with_lock(name, work)
                async with own.lock(name):
                    assert attempts.pop() is None
