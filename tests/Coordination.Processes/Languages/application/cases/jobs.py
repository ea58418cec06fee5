"""Jobs that the holder tracks."""

import asyncio
import functools
import importlib
import logging
import multiprocessing
import os
import queue
import signal
import subprocess
import sys
import threading
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from contextlib import closing, suppress
from multiprocessing.pool import ThreadPool
from unittest import mock

from coordination import AsyncClient, CoordinationError, LockLostError

from .common import client, endpoints, name, other, raises, remove


def started(job):
    job.start()
    return job


def case_tracked():
    """Each kind of job keeps the lock, after each kind of end. Only a success lets it finish without a signal."""
    def pay():
        os.read(reader, 1)

    def observe():
        lock = tracking.get()
        seen.append((other.try_lock(name, wait=0.1), lock.wait_lost(10 if is_signalled else 0)))
        os.write(writer, b"x")

    def work(lock):
        lock.track(start())
        tracking.put(lock)

    def fail():
        with suppress(KeyError), client.lock(name) as lock:
            work(lock)
            raise KeyError

    def leave():
        with client.lock(name) as lock:
            work(lock)

    def release():
        work(lock := client.lock(name))
        lock.release()

    (reader, writer), tracking, seen = os.pipe(), queue.Queue(), []
    ends = {leave: False, lambda: client.with_lock(name, work): False, fail: True, release: True}
    with ThreadPoolExecutor() as pool, ThreadPool(1) as older, ProcessPoolExecutor(1, multiprocessing.get_context("fork")) as workers:
        for start in (
            lambda: started(multiprocessing.get_context("fork").Process(target=pay)), lambda: pool.submit(pay),
            lambda: pool.map(lambda _: pay(), [1]), lambda: older.imap(lambda _: pay(), [1]),
            lambda: workers.map(os.read, [reader], [1]),
            lambda: started(threading.Thread(target=pay, daemon=True)), lambda: older.apply_async(pay),
            lambda: subprocess.Popen(["head", "-c1"], stdin=reader, stdout=subprocess.DEVNULL),
        ):
            for end, is_signalled in ends.items():
                observer = started(threading.Thread(target=observe))
                end()
                assert seen.pop() == (None, is_signalled), (start, end)
                observer.join()
                other.try_lock(name).release()

    with client.lock(name) as lock:
        raises(TypeError, "track needs", lock.track, pay)
        raises(RuntimeError, "start it", lock.track, threading.Thread())
        raises(RuntimeError, "start it", lock.track, multiprocessing.Process())
    raises(CoordinationError, "already released", lock.track, started(threading.Thread()))


def case_timeouts():
    """A handle can end before its job. The job keeps the lock, and a wait for it is reported."""
    def pay():
        os.read(reader, 1)

    def kill(lock):
        with lock.track(subprocess.Popen(script, shell=True, stdin=reader, stdout=subprocess.PIPE)) as shell:
            shell.stdout.readline()
            shell.kill()

    def terminate(lock):
        with ThreadPool(1) as own:
            lock.track(own.apply_async(lambda: (paying.set(), pay())))
            paying.wait()

    async def kill_async(lock):
        shell = await lock.track(asyncio.create_subprocess_shell(script, stdin=reader, stdout=subprocess.PIPE))
        await shell.stdout.readline()
        shell.terminate()
        while shell.returncode is None:
            await asyncio.sleep(0.01)
        shell._transport.close()

    async def time_out(lock, start):
        with suppress(asyncio.TimeoutError, ValueError):
            await asyncio.wait_for(lock.track(start()), 0.1)

    async def fail_beside_thread():
        await asyncio.gather(asyncio.get_running_loop().run_in_executor(pool, pay), asyncio.to_thread(int, "x"))

    async def roll_back():
        try:
            begun.set()
            await asyncio.Future()
        finally:
            await asyncio.to_thread(pay)

    def cancel_on_loop(lock):
        job = lock.track(asyncio.run_coroutine_threadsafe(roll_back(), loop))
        begun.wait()
        job.cancel()

    def ignore_sigterm():
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        signal.alarm(60)

    def break_pool(lock):
        workers = ProcessPoolExecutor(2, multiprocessing.get_context("fork"), ignore_sigterm)
        workers.submit(int).result()
        job = lock.track(workers.submit(os.read, reader, 1))
        workers.submit(os._exit, 1)
        job.exception()

    async def leave_executor(_):
        with suppress(asyncio.TimeoutError):
            await asyncio.wait_for(asyncio.get_running_loop().run_in_executor(pool, pay), 0.1)

    def leave_uvloop(lock):
        with closing(uvloop.new_event_loop()) as own:
            own.run_until_complete(leave_executor(lock))

    def run(work):
        with client.lock(name) as lock:
            if coroutine := work(lock):
                asyncio.run(coroutine)
            ended.set()

    (reader, writer), paying, pool = os.pipe(), threading.Event(), ThreadPoolExecutor()
    begun, loop = threading.Event(), asyncio.new_event_loop()
    started(threading.Thread(target=loop.run_forever, daemon=True))
    script = "exec 3<&0; (trap '' TERM; echo; head -c1 <&3 >/dev/null) & wait"
    starts = (
        lambda: asyncio.wrap_future(pool.submit(pay)), lambda: asyncio.get_running_loop().run_in_executor(pool, pay),
        lambda: asyncio.gather(asyncio.wrap_future(pool.submit(pay)), asyncio.to_thread(int, "x")),
        lambda: asyncio.shield(asyncio.wrap_future(pool.submit(pay))), fail_beside_thread)
    uvloop = importlib.import_module("uvloop")
    works = (break_pool, kill, terminate, kill_async, cancel_on_loop, leave_executor, leave_uvloop)
    for work in (*works, *(functools.partial(time_out, start=start) for start in starts)):
        ended = threading.Event()
        with mock.patch.object(logging.getLogger("coordination"), "warning", side_effect=lambda *_: warned.set()):
            warned, holder = threading.Event(), started(threading.Thread(target=run, args=[work]))
            assert ended.wait(20) and warned.wait(20) and not other.try_lock(name), work
        os.write(writer, b"x")
        holder.join()
        other.try_lock(name, wait=20).release()

    # The end of a pool's processes also ends their jobs.
    with client.lock(name) as lock, multiprocessing.get_context("fork").Pool(1) as workers:
        lock.track(workers.apply_async(os.read, (reader, 1)))

    # A pool reports no failure itself.
    with mock.patch.object(logging.getLogger("coordination"), "warning") as warning:
        client.run_as_leader(name, lambda leadership: leadership.track(pool.submit(int, "x")))
    assert "failed job" in warning.call_args.args[0]


def case_parts():
    """A `map` of gevent ends with its first failure. Its other parts keep the lock, but the pool's other jobs do not."""
    def pay(item):
        gevent.sleep(0.3 * item)
        attempts.append((1 / item, other.try_lock(name)))

    def finish(job):
        with suppress(ZeroDivisionError):
            list(job) if hasattr(job, "__next__") else job.get()

    gevent, attempts = importlib.import_module("gevent"), []
    gevent.get_hub().exception_stream = None
    pool = importlib.import_module("gevent.pool").Pool()
    pool.spawn(gevent.sleep, 600)
    for start in (pool.imap, pool.imap_unordered, pool.map_async):
        lock = client.lock(name)
        finish(lock.track(start(pay, [0, 1])))
        (releasing := threading.Thread(target=lock.release)).start()
        while releasing.is_alive() or not attempts:
            gevent.sleep(0.01)
        assert attempts.pop() == (1, None), start


def case_paused():
    """A release does not block the thread that must run its task. A failure after a timeout is reported."""
    async def pay():
        await finish.wait()
        raise KeyError

    async def time_out():
        with suppress(asyncio.TimeoutError):
            await asyncio.wait_for(lock.track(task := asyncio.create_task(pay())), 0.01)
        return task

    loop, finish = asyncio.new_event_loop(), asyncio.Event()
    loop.set_exception_handler(lambda *_: None)
    with client.lock(name) as lock:
        raises(RuntimeError, "no event loop", lock.track, pay())
        raises(TypeError, "track needs", lock.track, (one for one in ()))
        task = loop.run_until_complete(time_out())
    assert not other.try_lock(name, wait=0.1)
    with mock.patch.object(logging.getLogger("coordination"), "warning") as warning:
        finish.set()
        loop.run_until_complete(asyncio.wait([task]))
    assert any("has failed" in call.args[0] for call in warning.call_args_list)
    other.try_lock(name, wait=20).release()
    loop.close()


def case_untracked():
    """As in release 0.3, what a block only starts does not keep the lock, however the block ends."""
    finish = threading.Event()
    with ThreadPoolExecutor() as pool:
        with suppress(KeyError), client.lock(name):
            pool.submit(finish.wait)
            threading.Timer(0, finish.wait).start()
            process = subprocess.Popen("cat", stdin=subprocess.PIPE)
            raise KeyError
        lock = other.try_lock(name)
        finish.set()
    lock.release()
    process.communicate()


def case_join():
    """A signal interrupts the wait for a thread, which Python before 3.13 then reports as ended."""
    def pay(lock):
        signal.pthread_kill(threading.main_thread().ident, signal.SIGTERM)
        lock.wait_lost()
        attempts.append(other.try_lock(name, wait=0.3))

    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    attempts = []
    with suppress(SystemExit), client.lock(name) as lock:
        lock.track(started(threading.Timer(0.2, pay, [lock]))).join()
    assert attempts == [None]
    other.try_lock(name).release()


async def case_tasks():
    async def pay(lock):
        paying.set()
        attempts.append((await own.try_lock(name, wait=0.2), lock.is_lost))

    async def protect(lock):
        await lock.track(pay(lock))

    async def chain(lock):
        for _ in range(2):
            await lock.track(asyncio.create_task(pay(lock)))

    async def block():
        async with own.lock(name) as lock:
            await protect(lock)

    async def released_block():
        with await client.lock_async(name) as lock:
            await protect(lock)

    async def begin_chain(lock):
        asyncio.create_task(chain(lock))
        await paying.wait()

    attempts = []
    async with AsyncClient(endpoints) as own:
        for run in (block, released_block, lambda: own.with_lock(name, protect)):
            paying, caller = asyncio.Event(), asyncio.create_task(run())
            await paying.wait()
            caller.cancel()
            await asyncio.wait([caller])
            async with own.lock(name):
                assert attempts.pop() == (None, True), run
        paying = asyncio.Event()
        await own.with_lock(name, begin_chain)
        assert attempts == [(None, False)] * 2

        # The lock can be lost while only a job runs.
        with raises(LockLostError, "was removed"):
            await own.with_lock(name, lambda lock: [lock.track(remove(lock).wait_lost())])


def case_restarted():
    """Failed work of a leader signals its jobs, and starts again after their end."""
    def lead(leadership):
        ended.append(all(not thread.is_alive() for thread in threads))
        if not threads:
            threads.append(leadership.track(started(threading.Thread(target=leadership.wait_lost))))
            raise KeyError

    ended, threads = [], []
    client.run_as_leader(name, lead)
    assert ended == [True, True]
