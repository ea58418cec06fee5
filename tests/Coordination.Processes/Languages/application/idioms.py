"""The ways in which Python programs use the client. The arguments are the name of a case and the endpoints."""

import asyncio
import base64
import gc
import logging
import multiprocessing
import os
import signal
import subprocess
import sys
import threading
import urllib.request
from asyncio import shield
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor, TimeoutError as PoolTimeout, wait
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


def is_held():
    """Waits for longer than the stop timeout of the client."""
    if lock := other.try_lock(name, wait=0.5):
        lock.release()
    return not lock


def assert_released():
    other.try_lock(name, wait=20).release()


def case_sigterm():
    signal.signal(signal.SIGTERM, lambda *_: client.close())
    with client.lock(name) as lock:
        signal.raise_signal(signal.SIGTERM)
        assert lock.is_lost and lock.remaining > 0
        assert other.try_lock(name, wait=0.5) is None
    other.try_lock(name).release()


def case_unreleased():
    lock, finish = client.lock(name), threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: client.close())
    signal.raise_signal(signal.SIGTERM)
    assert is_held() and lock.is_lost and lock.remaining > 0
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    lock.release()

    # A close by the holder's own code does not wait for daemon threads, unless an exception has interrupted that code.
    for is_interrupted in (False, True):
        with suppress(KeyError), Client(endpoints, stop_timeout=0.2) as own:
            lock = own.lock(name)
            threading.Thread(target=finish.wait, daemon=True).start()
            if is_interrupted:
                raise KeyError
        assert is_held() == is_interrupted
    assert lock.remaining > 0
    finish.set()
    assert_released()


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
            assert "a task from " in logs.output[0] and "idioms.py:" in logs.output[0] and "background()" in logs.output[0]
            finish.set()
            assert not await tasks.pop()
            assert_released()

        # A cancelled task needs one more turn of the loop. The others wait for the same lock.
        async with own.lock(name):
            asyncio.create_task(asyncio.Event().wait()).cancel()
            tasks = [asyncio.create_task(own.with_lock(name, lambda _: asyncio.sleep(0))), asyncio.create_task(own.lock(name))]
        await (await tasks[1]).release()
        await tasks[0]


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


async def case_shell():
    # The shell's child runs until its input is closed.
    script = "exec 3<&0; (echo started; cat <&3; true) & wait"

    async def start(_):
        shells.append(shell := await asyncio.create_subprocess_shell(script, stdin=reader, stdout=subprocess.PIPE))
        await shell.stdout.readline()
        return shell

    async def terminate(lock):
        (await start(lock)).terminate()

    def kill(_):
        with subprocess.Popen(script, shell=True, stdin=reader, stdout=subprocess.PIPE) as shell:
            shell.stdout.readline()
            shell.kill()

    async def lead(leadership):
        if shells:
            return await asyncio.wait_for(shells[0].stdout.read(), 5)
        await start(leadership)
        await remove(leadership).wait_lost()
        await asyncio.Future()

    shells = []
    async with AsyncClient(endpoints) as own:
        for work in (lambda: own.with_lock(name, terminate), lambda: asyncio.to_thread(client.with_lock, name, kill)):
            reader, writer = os.pipe()
            await work()
            assert await asyncio.to_thread(is_held)
            os.close(writer)
            await asyncio.to_thread(assert_released)
        reader, writer = os.pipe()
        shells.clear()
        await asyncio.wait_for(own.run_as_leader(name, lead), 20)


def case_children():
    # The shell's child runs until its input is closed, or until it is terminated.
    script = "exec 3<&0; (echo started; cat <&3; true) & wait"

    def start():
        shell = subprocess.Popen(script, shell=True, stdin=reader, stdout=subprocess.PIPE)
        shell.stdout.readline()
        return shell

    def wait_through_loss(lock, kills_shell):
        with start() as shell:
            if kills_shell:
                shell.kill()
                shell.wait()
            remove(lock)
            shell.communicate(timeout=30)

    def kill_in_block():
        with client.lock(name), start() as shell:
            shell.kill()

    async def kill_in_new_loop():
        shell = await asyncio.create_subprocess_shell(script, stdin=reader, stdout=subprocess.PIPE)
        await shell.stdout.readline()
        shell._transport.close()
        while shell.returncode is None:
            await asyncio.sleep(0.01)

    for kills_shell in (False, True):
        reader, writer = os.pipe()
        raises(LockLostError, "^", client.with_lock, name, lambda lock: wait_through_loss(lock, kills_shell))
    for work in (kill_in_block, lambda: client.with_lock(name, lambda _: asyncio.run(kill_in_new_loop()))):
        reader, writer = os.pipe()
        work()
        assert is_held()
        os.close(writer)
        assert_released()


def case_exit():
    def fail():
        with suppress(KeyError), client, client.lock(name):
            subprocess.Popen("cat", stdin=reader)
            raise KeyError

    reader, writer = os.pipe()
    (worker := multiprocessing.get_context("fork").Process(target=fail)).start()
    worker.join()
    assert worker.exitcode == 0 and is_held()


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


def case_libraries():
    library = {"__name__": "driver", "threading": threading}
    source = "def connect(): threading.Thread(target=threading.Event().wait, daemon=True).start()"
    exec(compile(source, "site-packages/driver.py", "exec"), library)
    with ThreadPoolExecutor() as pool:
        client.with_lock(name, lambda _: pool.submit(library["connect"]).result())
        other.try_lock(name).release()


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
