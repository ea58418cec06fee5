"""The ways to start work through the standard library, other event loops and mocks."""

import asyncio
import functools
import os
import subprocess
import threading
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from unittest import mock

from coordination import AsyncClient, Client

from .common import assert_released, client, endpoints, name, other, raises

# The shell ends at once. Its child runs until its input is closed.
SCRIPT = "exec 3<&0; cat <&3 &"


async def case_indirect():
    import anyio

    def join(thread):
        thread.start()
        thread.join()

    loop, pool = asyncio.get_running_loop(), ThreadPoolExecutor()
    async with AsyncClient(endpoints) as own:
        for index, work in enumerate((
            lambda: asyncio.to_thread(subprocess.run, SCRIPT, shell=True, stdin=reader), lambda: pool.submit(run).result(),
            lambda: loop.run_in_executor(None, run), lambda: anyio.to_thread.run_sync(run), lambda: join(threading.Thread(target=run)),
            lambda: join(threading.Timer(0, run)), lambda: asyncio.create_task(asyncio.create_subprocess_shell(SCRIPT, stdin=reader)),
            lambda: asyncio.sleep(0.01, loop.call_soon(run)), lambda: asyncio.to_thread(threading.Timer(0, os.read, (reader, 1)).start),
        )):
            reader, writer = os.pipe()
            run = functools.partial(subprocess.run, SCRIPT, shell=True, stdin=reader)
            await own.with_lock(name, lambda _: work())
            was_held = not await own.try_lock(name, wait=0.05)
            os.close(writer)
            assert was_held, index
            await asyncio.to_thread(assert_released)

        # A coroutine from another thread is one job, so it can wait for the same lock.
        waiter = await own.with_lock(name, lambda _: [asyncio.run_coroutine_threadsafe(own.with_lock(name, bool), loop)])
        await asyncio.wait_for(asyncio.wrap_future(waiter[0]), 10)

    # The idle workers of a pool are no work.
    with ProcessPoolExecutor(1) as workers:
        client.with_lock(name, lambda _: workers.submit(int).result())
        assert_released()


def case_loops():
    async def start_process():
        await (await asyncio.create_subprocess_shell(SCRIPT, stdin=reader)).wait()

    async def start_task():
        return asyncio.create_task(finish.wait())

    def create_uvloop():
        import uvloop
        return uvloop.new_event_loop()

    def work(_):
        loops.append(create())
        return loops[-1].run_until_complete(start())

    loops = []
    for create in (create_uvloop, asyncio.new_event_loop):
        for start in (start_process, start_task):
            (reader, writer), finish = os.pipe(), asyncio.Event()
            task = client.with_lock(name, work)
            was_held = not other.try_lock(name, wait=0.05)
            os.close(writer)
            finish.set()
            loops[-1].run_until_complete(task or asyncio.sleep(0))
            loops[-1].close()
            assert was_held, (create, start)
            assert_released()

    # The task that closes the client is no unfinished work.
    async def close():
        own.close()

    (own := Client(endpoints)).campaign(name, "me")
    asyncio.run(close())
    assert other.leader(name) is None


def case_mocks():
    client.leader(name)
    for target in ("subprocess.Popen", "threading.Thread", "asyncio.BaseEventLoop", "asyncio.run_coroutine_threadsafe"):
        with mock.patch(target), client.lock(name):
            pass
    with mock.patch.object(threading.Thread, "start", lambda _: None):
        client.with_lock(name, lambda _: threading.Thread().start())
    with mock.patch.object(subprocess.Popen, "__init__", lambda *_, **__: None):
        client.with_lock(name, lambda _: subprocess.Popen("true"))
    assert_released()

    # A failure after the acquisition releases the lock.
    for failures in ([KeyError], [None, KeyError]):
        with mock.patch("coordination._jobs.starts.install", side_effect=failures), raises(KeyError, "^"), client.lock(name):
            pass
        assert_released()


async def case_autospec():
    """These are all the methods that were coroutine functions in release 0.3."""
    for fake in (mock.create_autospec(Client, instance=True), mock.create_autospec(Client)(endpoints), mock.Mock(spec=Client)):
        await fake.lock_async(name)
        await fake.campaign_async(name, "me")
    with mock.patch.object(client, "lock_async"), mock.patch.object(Client, "campaign_async", autospec=True):
        await client.lock_async(name)
        await client.campaign_async(name, "me")
