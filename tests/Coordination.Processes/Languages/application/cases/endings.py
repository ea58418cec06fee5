"""Ends of a program that skip its exit handlers, or that leave processes behind."""

import asyncio
import os
import signal
import tempfile
import time

from coordination import AsyncClient, Client

from .closing import start
from .common import client, endpoints, name, other


async def case_pending():
    """`close` waits for a release that has begun."""
    async def work(_):
        started.set()
        await asyncio.to_thread(time.sleep, 0.5)

    started = asyncio.Event()
    async with AsyncClient(endpoints) as own:
        leading = asyncio.create_task(own.run_as_leader(name, work))
        await started.wait()
    assert other.leader(name) is None
    await leading


def case_reraised():
    """uvicorn ends with the signal that it has handled."""
    program = """
import asyncio, signal, sys, coordination
async def main():
    client = coordination.Client(sys.argv[2])
    signal.signal(signal.SIGTERM, print)
    await client.lock_async(sys.argv[1])
    client.close()
    print(flush=True)
    sys.stdin.read()
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    signal.raise_signal(signal.SIGTERM)
asyncio.run(main())
"""
    with start(program) as process:
        assert not other.try_lock(name)
        process.stdin.close()
        assert process.wait(20) == -signal.SIGTERM
    other.try_lock(name).release()

    # The work continues after a blocked signal.
    signal.signal(signal.SIGHUP, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGHUP])
    with client.lock(name) as lock:
        client.close()
        signal.raise_signal(signal.SIGHUP)
        assert lock.remaining > 0


def case_resigned():
    """Programs for release 0.3 resign by closing the client at SIGTERM."""
    program = """
import os, signal, sys, threading, coordination
def lead():
    leadership = client.campaign(sys.argv[1], "me")
    print(flush=True)
    leadership.wait_lost()
def stop(number, _):
    client.close()
    signal.signal(number, signal.SIG_DFL)
    os.kill(os.getpid(), number)
client = coordination.Client(sys.argv[2], stop_timeout=60)
signal.signal(signal.SIGTERM, stop)
threading.Thread(target=lead, daemon=True).start()
while True:
    threading.Event().wait(0.05)
"""
    with start(program) as process:
        process.terminate()
        try:
            assert process.wait(10) == -signal.SIGTERM and other.leader(name) is None
        finally:
            process.kill()


def case_restart():
    """An exit proves no crash while a child still works."""
    with tempfile.TemporaryDirectory() as directory:
        program = f"""
import subprocess, sys, coordination
coordination.Client(sys.argv[2], session_directory={directory!r}).lock(sys.argv[1])
subprocess.Popen("echo; exec cat", shell=True)
"""
        with start(program) as process, Client(endpoints, session_directory=directory) as restarted:
            os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
            assert not restarted.try_lock(name)

        # Neither does a crash, for the lock that tracks the child. The next lock reuses the lease of an earlier one.
        program = f"""
import os, subprocess, sys, coordination
client = coordination.Client(sys.argv[2], session_directory={directory!r}, ttl=600)
client.lock(sys.argv[1] + "-tracked").track(subprocess.Popen("echo; exec cat", shell=True))
client.with_lock(sys.argv[1] + "-plain", lambda lock: lock.track(subprocess.Popen("true")))
client.lock(sys.argv[1] + "-plain")
os.kill(os.getpid(), 9)
"""
        with start(program) as process:
            os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
            with Client(endpoints, session_directory=directory) as restarted:
                restarted.lock(f"{name}-plain").release()
                assert not restarted.try_lock(f"{name}-tracked")
