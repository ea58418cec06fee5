"""Signals, closing the client, and the exit of the process."""

import asyncio
import os
import signal
import subprocess
import sys
import threading
from contextlib import suppress
from unittest import mock

from coordination import Client

from .common import client, endpoints, name, other


def case_sigterm():
    signal.signal(signal.SIGTERM, lambda *_: client.close())
    with client.lock(name) as lock:
        signal.raise_signal(signal.SIGTERM)
        assert lock.is_lost and lock.remaining > 0
        assert other.try_lock(name, wait=0.5) is None
    other.try_lock(name).release()


def case_unreleased():
    """A lock without a scope stays held if a signal, or other code than its holder, closes the client."""
    def handle_once(*_):
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        own.close()

    def send(handler):
        signal.signal(signal.SIGTERM, handler)
        signal.raise_signal(signal.SIGTERM)

    def wake():
        send(lambda *_: None)
        own.close()

    def interrupt():
        with suppress(KeyboardInterrupt), own:
            raise KeyboardInterrupt

    def in_thread():
        (thread := threading.Thread(target=own.close)).start()
        thread.join()

    for close in (lambda: send(lambda *_: own.close()), lambda: send(handle_once), wake, interrupt, in_thread):
        # The close must not wait for the timeout.
        lock = (own := Client(endpoints, stop_timeout=600)).lock(name)
        close()
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        assert not other.try_lock(name, wait=0.1) and lock.is_lost and lock.remaining > 0, close
        lock.release()


def case_own():
    """Programs for release 0.3 release their locks by closing the client."""
    async def in_task():
        with Client(endpoints) as own:
            await asyncio.wait_for(own.lock_async(name), 60)

    with suppress(KeyError), Client(endpoints) as own:
        own.lock(name)
        own.campaign(name, "me")
        threading.Thread(target=threading.Event().wait, daemon=True).start()
        raise KeyError
    assert other.leader(name) is None
    other.try_lock(name).release()
    asyncio.run(in_task())
    other.try_lock(name).release()


def case_exit():
    """The exit releases the locks of a closed client, unless a child process or the holder's thread can still work."""
    program = """
import signal, subprocess, sys, threading
from coordination import Client
client = Client(sys.argv[2], ttl=60)
signal.signal(signal.SIGTERM, lambda *_: (client.close(), sys.exit()))
def lead(work):
    leadership = client.campaign(sys.argv[1] + "{0}", "me")
    print(flush=True)
    led.set()
    work(leadership)
def start(work):
    threading.Thread(target=lead, args=[work], daemon=True).start()
    led.wait()
led = threading.Event()
{1}
signal.raise_signal(signal.SIGTERM)
"""
    for index, (steps, is_released) in enumerate((
        ("lead(lambda _: threading.Thread(target=threading.Event().wait, daemon=True).start())", True),
        ("start(lambda leadership: leadership.wait_lost())", True), ("start(lambda _: threading.Event().wait())", False),
        ("lead(lambda _: subprocess.Popen('cat'))", False),
    )):
        with start(program.format(index, steps)) as process:
            assert process.wait(20) == 0 and (other.leader(f"{name}{index}") is None) == is_released, steps


def case_late():
    """A second close arrives while the client's thread ends."""
    async def close():
        await close_http()
        core.close(False).begin()

    client.leader(name)
    core, close_http = client._core, client._core.context.http.close
    with mock.patch.object(core.context.http, "close", close):
        client.close()
        core._thread.join()
    assert not asyncio.all_tasks(core.loop)


def start(program):
    """Returns when the program has printed a line."""
    process = subprocess.Popen(
        [sys.executable, "-c", program, name, endpoints], env={**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)},
        stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    assert process.stdout.readline()
    return process
