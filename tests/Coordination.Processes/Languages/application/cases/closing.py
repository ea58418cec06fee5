"""Signals, closing the client, and the exit of the process."""

import asyncio
import multiprocessing
import os
import signal
import subprocess
import sys
import threading
from contextlib import suppress
from unittest import mock

from coordination import Client

from .common import assert_released, client, endpoints, is_held, name, other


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


def case_exit():
    """The exit waits for a child that keeps a lock, but not for one that the exit itself ends."""
    program = """
import atexit, subprocess, sys
atexit.register(lambda: stopped.kill())
from coordination import Client
def start(_):
    global stopped, piped
    stopped = subprocess.Popen(["sleep", "100"])
    piped = subprocess.Popen("cat", stdin=subprocess.PIPE), subprocess.Popen("yes", stdout=subprocess.PIPE)
    subprocess.Popen(["sh", "-c", "echo; exec cat"])
with Client(sys.argv[2], stop_timeout=0) as client:
    client.with_lock(sys.argv[1], start)
"""
    in_daemon = """
import subprocess, sys, threading
from coordination import Client
def work(lock):
    subprocess.Popen(["sh", "-c", "echo; exec cat"])
    started.set()
    lock.wait_lost()
started = threading.Event()
threading.Thread(target=Client(sys.argv[2]).with_lock, args=(sys.argv[1], work), daemon=True).start()
started.wait()
"""
    for process in map(start, (program, in_daemon)):
        with process:
            assert is_held() and process.poll() is None
            process.stdin.close()
            assert process.wait(20) == 0
        other.try_lock(name).release()

    def fail():
        os.close(writer)
        with suppress(KeyError), client, client.lock(name):
            subprocess.Popen("cat", stdin=reader)
            os.write(started[1], b"x")
            raise KeyError

    # A worker of multiprocessing exits without atexit.
    (reader, writer), started = os.pipe(), os.pipe()
    (worker := multiprocessing.get_context("fork").Process(target=fail)).start()
    os.read(started[0], 1)
    assert is_held() and worker.is_alive()
    os.close(writer)
    worker.join()
    other.try_lock(name).release()


def case_daemons():
    """Programs for release 0.3 leave daemon threads behind after an exception, and at SIGTERM."""
    with suppress(KeyError), client.lock(name):
        (thread := threading.Thread(target=threading.Event().wait, daemon=True)).start()
        thread.join(0)
        raise KeyError
    other.try_lock(name).release()
    program = """
import signal, sys, threading
from coordination import Client
client = Client(sys.argv[2])
signal.signal(signal.SIGTERM, lambda *_: (client.close(), sys.exit()))
client.campaign(sys.argv[1], "me")
threading.Thread(target=threading.Event().wait, daemon=True).start()
print(flush=True)
signal.raise_signal(signal.SIGTERM)
"""
    with start(program) as process:
        assert process.wait(20) == 0 and other.leader(name) is None


def case_late():
    """A second close arrives while the client's thread ends."""
    async def close():
        await close_http()
        core.close(None, bool).begin()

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
