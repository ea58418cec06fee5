"""Ends of a program that skip its exit handlers, or that leave processes behind."""

import asyncio
import gc
import multiprocessing
import os
import select
import signal
import subprocess
import sys
import tempfile
import time
from contextlib import suppress

from coordination import AsyncClient, Client

from .closing import start
from .common import assert_released, client, endpoints, name, other, raises


def case_success():
    def handle(*_):
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        sys.exit()

    def exit_in_handler():
        signal.signal(signal.SIGTERM, handle)
        signal.raise_signal(signal.SIGTERM)

    def exit_after_interrupt():
        try:
            raise KeyboardInterrupt
        except KeyboardInterrupt:
            sys.exit()

    async def exit_in_loop():
        asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, sys.exit)
        signal.raise_signal(signal.SIGTERM)
        await asyncio.Future()

    for end in (sys.exit, lambda: sys.exit(1), exit_in_handler, exit_after_interrupt, lambda: asyncio.run(exit_in_loop())):
        with suppress(SystemExit), client.lock(name):
            server = subprocess.Popen("cat", stdin=subprocess.PIPE)
            end()
        if lock := other.try_lock(name, wait=5 if end is sys.exit else 0.05):
            lock.release()
        server.communicate()
        assert bool(lock) == (end is sys.exit), end
        assert_released()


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
import asyncio, os, signal, sys, coordination
async def main():
    client = coordination.AsyncClient(sys.argv[2], stop_timeout=0)
    await client.with_lock(sys.argv[1], lambda _: asyncio.create_subprocess_shell("exec cat"))
    await client.close()
    print(flush=True)
    signal.raise_signal(signal.SIGTERM)
asyncio.run(main())
"""
    with start(program) as process:
        assert not other.try_lock(name, wait=0.2) and process.poll() is None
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


def case_orphans():
    """The death of a holder terminates the processes of `with_lock` and `run_as_leader`, and no others."""
    program = """
import multiprocessing, os, subprocess, sys, time, coordination
client = coordination.Client(sys.argv[2], ttl=2)
def start_others():
    subprocess.Popen(["sh", "-c", "read line; echo kept"], stdout=2)
def work(_):
    with coordination.background():
        start_others()
    subprocess.run("exec 3<&0; setsid sh -c 'read line; echo kept' <&3 >&2 &", shell=True)
    subprocess.run("sleep 30 &", shell=True)
    multiprocessing.get_context("fork").Process(target=time.sleep, args=(30,)).start()
    for _ in range(300):
        subprocess.run("true")
    subprocess.run("echo; sleep 30; true", shell=True)
with client.lock(sys.argv[1] + sys.argv[3]):
    start_others()
    getattr(client, sys.argv[3])(sys.argv[1], work)
"""
    for method, number in (("with_lock", signal.SIGTERM), ("run_as_leader", signal.SIGKILL)):
        with subprocess.Popen(
            [sys.executable, "-c", program, name, endpoints, method], env={**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)},
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
        ) as holder:
            holder.stdout.readline()

            # The client registers a child just after its start.
            assert not other.try_lock(name + method, wait=0.3)
            holder.send_signal(number)
            assert holder.wait() == -number

            # The output ends with the last process of the work.
            assert select.select([holder.stdout], [], [], 10)[0] and not holder.stdout.read(), method
            assert holder.communicate()[1] == b"kept\n" * 3

    # The guard is no child of the application.
    client.with_lock(f"{name}-2", lambda _: subprocess.run("true"))
    raises(ChildProcessError, "^", os.wait)


def case_status():
    """The exit status of a child stays available to the application, also if that drops the Popen object."""
    def end(child):
        os.waitid(os.P_PID, child, os.WEXITED | os.WNOWAIT)
        return child

    def assert_status(child):
        gc.collect()
        assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 3

    def work(_):
        reader, writer = os.pipe()
        child = subprocess.Popen("read line; exit 3", shell=True, stdin=reader).pid
        os.close(writer)
        return end(child)

    assert_status(client.with_lock(name, work))
    with client.lock(name):
        end((kept := subprocess.Popen("exit 3", shell=True)).pid)
        subprocess.run("true")
    assert_status(kept.pid)

    (worker := multiprocessing.get_context("fork").Process(target=os._exit, args=(3,))).start()
    end(worker.pid)
    with Client(endpoints) as own:
        own.lock(name)
    assert_status(worker.pid)
