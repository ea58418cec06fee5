"""Child processes and their descendants."""

import asyncio
import multiprocessing
import os
import subprocess
import sys

from coordination import AsyncClient, LockLostError

from .common import assert_released, client, endpoints, is_held, name, other, raises, remove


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


def case_exec():
    """The environment of a process is empty while it loads a program. This one does nothing else."""
    from coordination._jobs.descendants import Descendants

    descendants, script = Descendants(), 'exec sh -c "$0" "$0"'
    with subprocess.Popen(["sh", "-c", script, script], env=descendants.mark(None)) as process:
        found = [descendants.includes(process.pid, process.pid) for _ in range(500)]
        process.kill()
    assert all(found), found.count(False)


def case_descendants():
    """Programs such as npm and Python close the descriptors that they have inherited."""
    def run():
        subprocess.run("echo; exec cat", shell=True, stdin=reader, stdout=started[1])

    def kill(*positional, **options):
        script = "import subprocess; subprocess.run('echo; exec cat', shell=True)"
        with subprocess.Popen([sys.executable, "-Sc", script], -1, None, reader, started[1], *positional, **options) as process:
            os.read(started[0], 1)
            process.kill()

    def kill_worker():
        (worker := multiprocessing.get_context("fork").Process(target=run)).start()
        os.read(started[0], 1)
        worker.kill()
        worker.join()

    started = os.pipe()
    for work in (kill, lambda: kill(None, None, True, False, None, {}, start_new_session=True), kill_worker):
        reader, writer = os.pipe()
        client.with_lock(name, lambda _: work())
        assert not other.try_lock(name, wait=0.1), work
        os.close(writer)
        assert_released()

    # Apart from the marker, a child has its usual environment.
    os.putenv("SET_BY_C", "1")
    usual, marked = subprocess.check_output(["env", "-0"]), client.with_lock(name, lambda _: subprocess.check_output(["env", "-0"]))
    assert [one[:17] for one in set(usual.split(b"\0")) ^ set(marked.split(b"\0"))] == [b"COORDINATION_JOB_"]
