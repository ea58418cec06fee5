"""Two clients and a fork under gevent. The argument has the endpoints."""

from gevent import monkey

monkey.patch_all()

import asyncio
import os
import sys

import gevent.pool
from coordination import Client

with Client(sys.argv[1]) as client, Client(sys.argv[1]) as other:
    with client.lock("gevent"):
        # Django refuses queries while an event loop runs.
        assert other.try_lock("gevent") is None and asyncio._get_running_loop() is None
    with client.lock("gevent") as lock:
        attempt = lock.track(gevent.spawn(other.try_lock, "gevent", wait=0.2))
    assert attempt.successful() and attempt.value is None
    with client.lock("gevent") as lock:
        attempt = lock.track(gevent.pool.Pool(2)).spawn(other.try_lock, "gevent", wait=0.2)
    assert attempt.successful() and attempt.value is None
    client.lock("gevent", ttl=3)
    if os.fork():
        os._exit(0)

    # The parent has crashed, and its child must not renew its lock.
    with other.lock("gevent"):
        print("acquired")
