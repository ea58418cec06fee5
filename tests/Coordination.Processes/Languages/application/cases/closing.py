"""Signals, closing the client, and the exit of the process."""

import multiprocessing
import os
import signal
import subprocess
import threading
from contextlib import suppress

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
    def fail():
        with suppress(KeyError), client, client.lock(name):
            subprocess.Popen("cat", stdin=reader)
            raise KeyError

    reader, writer = os.pipe()
    (worker := multiprocessing.get_context("fork").Process(target=fail)).start()
    worker.join()
    assert worker.exitcode == 0 and is_held()
