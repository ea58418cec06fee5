"""Work that continues after a signal, or after the end of a wait for it."""

import asyncio
import multiprocessing
import os
import signal
import subprocess
import threading
from concurrent import futures
from contextlib import suppress
from multiprocessing.pool import ThreadPool
from os import kill
from unittest import mock

from .common import assert_released, client, name, other, raises

# The shell and its child ignore the signals, and run until they read a line.
SCRIPT = "trap '' TERM INT HUP; exec 3<&0; head -n 1 <&3 >/dev/null & echo $!; wait"

reader, writer = os.pipe()


def pay(*_):
    os.read(reader, 1)


def finish(label, keeps_lock=True):
    if lock := other.try_lock(name, wait=0.1 if keeps_lock else 5):
        lock.release()
    os.write(writer, b"\n")
    assert bool(lock) != keeps_lock, label
    assert_released()


def case_signalled():
    import uvloop

    def in_thread(*args):
        with futures.ThreadPoolExecutor() as pool:
            pool.submit(os.kill, *args).result()

    async def use_loop(send):
        with client.lock(name):
            process = await asyncio.create_subprocess_shell(SCRIPT, stdin=reader, stdout=subprocess.PIPE)
            await process.stdout.readline()
            send(process)
        await asyncio.to_thread(finish, send)
        await process.wait()

    def work():
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        started.set()
        pay()

    stops = (
        lambda: shell.send_signal(signal.SIGTERM), lambda: shell.send_signal(sig=signal.SIGINT), lambda: os.kill(shell.pid, signal.SIGTERM),
        lambda: os.killpg(shell.pid, signal.SIGTERM), lambda: os.kill(-shell.pid, signal.SIGTERM), lambda: kill(shell.pid, signal.SIGTERM),
        lambda: os.kill(descendant, signal.SIGTERM), lambda: in_thread(shell.pid, signal.SIGTERM))
    for index, send in enumerate((*stops, lambda: os.kill(shell.pid, 0), lambda: shell.send_signal(signal.SIGHUP))):
        with client.lock(name):
            shell = subprocess.Popen(SCRIPT, shell=True, stdin=reader, stdout=subprocess.PIPE, start_new_session=True)
            descendant = int(shell.stdout.readline())
            send()
        finish(index, send in stops)
        shell.communicate()

    for loop in (asyncio.new_event_loop(), uvloop.new_event_loop()):
        for send in (lambda one: one.terminate(), lambda one: one.send_signal(signal.SIGINT), lambda one: os.kill(one.pid, signal.SIGTERM)):
            loop.run_until_complete(use_loop(send))
        loop.close()

    started = (context := multiprocessing.get_context("fork")).Event()
    with client.lock(name):
        (worker := context.Process(target=work)).start()
        started.wait()
        os.kill(worker.pid, signal.SIGTERM)
    finish(worker)
    worker.join()


async def case_abandoned():
    """A job keeps the lock after a wait for it has ended. The loser of a race, and a job without a wait, can be endless."""
    async def pay_async():
        await loop.run_in_executor(None, pay)

    async def fail():
        raise KeyError

    def start():
        return asyncio.create_task(pay_async())

    loop, pool = asyncio.get_running_loop(), futures.ThreadPoolExecutor()
    waits = (
        lambda: list(futures.as_completed([pool.submit(pay)], 0)), lambda: next(futures.as_completed(map(pool.submit, (pay, int)))),
        lambda: futures.wait(fs=[pool.submit(pay)], timeout=0), lambda: futures.wait([pool.submit(pay)], 0, futures.FIRST_COMPLETED),
        lambda: futures.wait([pool.submit(pay), pool.submit(int, "x")], return_when=futures.FIRST_EXCEPTION),
        lambda: asyncio.gather(pay_async(), fail()), lambda: asyncio.gather(start(), fail()),
        lambda: asyncio.gather(loop.run_in_executor(None, pay), fail()), lambda: asyncio.wait([start()], timeout=0),
        lambda: asyncio.wait_for(asyncio.wait([start()]), 0.01), lambda: asyncio.wait_for(asyncio.shield(pay_async()), 0.01),
        lambda: next(iter(asyncio.as_completed([pay_async()], timeout=0.01))),
        lambda: asyncio.run_coroutine_threadsafe(pay_async(), loop).result(0))
    others = (
        lambda: futures.wait([pool.submit(pay), pool.submit(int)], return_when=futures.FIRST_COMPLETED),
        lambda: asyncio.wait([start(), asyncio.create_task(asyncio.sleep(0))], return_when=asyncio.FIRST_COMPLETED),
        lambda: [asyncio.gather(pay_async())], lambda: [asyncio.shield(pay_async())])
    for index, wait in enumerate((*waits, *others)):
        with await client.lock_async(name), suppress(KeyError, futures.TimeoutError, asyncio.TimeoutError):
            endless = asyncio.create_task(asyncio.Event().wait())
            if asyncio.isfuture(result := wait()) or asyncio.iscoroutine(result):
                await result
        await asyncio.to_thread(finish, index, wait in waits)
        assert endless.cancel()
    with mock.patch("asyncio.wait"):
        await asyncio.wait([])


def case_pools():
    def start_thread(*_):
        threading.Thread(target=pay).start()

    def pay_or_fail(index):
        if index:
            started.wait()
            raise KeyError
        started.set()
        pay()

    def terminate(_):
        with suppress(KeyError), ThreadPool(2) as own:
            list(own.imap_unordered(pay_or_fail, range(2)))

    context = multiprocessing.get_context("fork")
    for pool in (context.Pool(2), ThreadPool(2)):
        for index, work in enumerate((
            lambda: pool.apply_async(pay), lambda: pool.map_async(pay, [1]), lambda: pool.starmap_async(pay, [()]),
            lambda: pool.imap(pay, [1]), lambda: pool.imap_unordered(pay, [1], 2), lambda: pool.apply_async(int, callback=pay),
            lambda: pool.apply_async(func=int, callback=start_thread), lambda: pool.map_async(int, "x", error_callback=start_thread),
            *((lambda: pool.apply(start_thread), lambda: pool.map(start_thread, [1])) if isinstance(pool, ThreadPool) else ()),
        )):
            client.with_lock(name, lambda _: work() and None)
            finish((pool, index))
        for wait in (lambda: pool.apply_async(pay).get(0), lambda: pool.imap(pay, [1]).next(0)):
            with client.lock(name):
                raises(multiprocessing.TimeoutError, "^", wait)
            finish((pool, wait))

        # Neither an idle pool keeps a lock, nor a job that a program for release 0.3 leaves behind.
        assert client.with_lock(name, lambda _: pool.map(int, []) + pool.map(int, "12")) == [1, 2]
        with client.lock(name):
            result = pool.apply_async(pay)
        finish(pool, keeps_lock=False)
        result.get()
        pool.terminate()

    # The termination of a pool ends its processes, but not its threads.
    with context.Pool(1) as pool:
        client.with_lock(name, lambda _: pool.map_async(pay, [1, 2]))
    assert_released()
    for run in (lambda: client.with_lock(name, terminate), lambda: (lock := client.lock(name), terminate(lock), lock.release())):
        started = threading.Event()
        run()
        finish(run)
