"""Forked processes."""

import asyncio
import multiprocessing
import os
import sys
from unittest import mock

from coordination import RefusedError

from .common import client, name, other, raises, take_token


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
