"""The difference between the application and its libraries."""

import asyncio
import functools
import os
import subprocess
import sys
import tempfile
import threading
import zipapp
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

from coordination import AsyncClient

from .common import client, endpoints, name, other


def case_libraries():
    library = {"__name__": "driver", "threading": threading}
    source = "def connect(): threading.Thread(target=threading.Event().wait, daemon=True).start()"
    exec(compile(source, "site-packages/driver.py", "exec"), library)
    with ThreadPoolExecutor() as pool:
        client.with_lock(name, lambda _: pool.submit(library["connect"]).result())
        other.try_lock(name).release()


def trace(owner, function, keeps_attributes=True):
    """Wraps a function as a monitoring library does. Like Sentry, it replaces a thread's `run`, and calls that as a plain method."""
    source = """
def wrap(original, function):
    def traced(*args, **options):
        if function == "start":
            method = getattr(args[0].run, "__func__", args[0].run)
            args[0].run = lambda: method(threading.current_thread())
        return original(*args, **options)
    return traced
"""
    exec(compile(source, "site-packages/tracer.py", "exec"), library := {"__name__": "tracer", "threading": threading})
    traced = library["wrap"](original := getattr(owner, function), function)
    return mock.patch.object(owner, function, functools.wraps(original)(traced) if keeps_attributes else traced)


async def case_wrapped():
    def start_thread():
        (thread := threading.Thread(target=os.read, args=(reader, 1))).start()
        assert "run" not in vars(thread) or vars(thread)["run"].__module__ == "tracer"

    async def check(start):
        nonlocal reader
        reader, writer = os.pipe()
        await own.with_lock(name, lambda _: start() and None)
        was_held = not await own.try_lock(name)
        os.write(writer, b"x")
        finish.set()
        assert was_held, (function, keeps_attributes)
        await (await own.try_lock(name, wait=5)).release()
        finish.clear()

    reader, finish = 0, asyncio.Event()
    async with AsyncClient(endpoints) as own:
        # The first library precedes the client's wrappers, and the others follow them.
        with trace(threading.Thread, "start"):
            function, keeps_attributes = "first", True
            await check(start_thread)
        for keeps_attributes in (True, False):
            for owner, function, start in (
                (threading.Thread, "start", start_thread),
                (subprocess.Popen, "__init__", lambda: subprocess.Popen(["head", "-c1"], stdin=reader, stdout=subprocess.DEVNULL)),
                (asyncio, "create_task", lambda: asyncio.create_task(finish.wait())),
            ):
                await own.with_lock(name, lambda _: None)
                with trace(owner, function, keeps_attributes):
                    await check(start)


def case_installed():
    """One distribution has the packages payments and billing. The lock is taken by a library, which also starts an endless thread."""
    files = {
        "payments/__init__.py": "", "payments/__main__.py": "import payments.cli", "__main__.py": "import payments.cli",
        "payments/cli.py": """
import logging, sys, threading, billing, coordination, locking, payments.jobs
logging.disable()
with coordination.Client(sys.argv[2]) as client:
    for module in (payments.jobs, billing):
        finish = threading.Event()
        locking.run(client, sys.argv[1], lambda: module.start(finish))
        assert not client.try_lock(sys.argv[1]), module
        finish.set()
        client.try_lock(sys.argv[1], wait=5).release()
""",
        "locking.py": "import driver\ndef run(client, name, work): client.with_lock(name, lambda _: (driver.connect(), work()))",
        "driver.py": "import threading\ndef connect(): threading.Thread(target=threading.Event().wait, daemon=True).start()",
        "payments-1.dist-info/RECORD": "../bin/pay,,\npayments/cli.py,,\nbilling.py,,\n", "../bin/pay": "import payments.cli",
    }
    start = "import threading\ndef start(finish): threading.Thread(target=finish.wait, daemon=True).start()"
    files["payments/jobs.py"] = files["billing.py"] = start
    with tempfile.TemporaryDirectory() as root:
        site = Path(root, "site-packages")
        for file, text in files.items():
            (site / file).parent.mkdir(parents=True, exist_ok=True)
            (site / file).write_text(text)
        zipapp.create_archive(site, f"{root}/pay.pyz", filter=lambda file: file.name != "driver.py")
        path = os.pathsep.join([str(site), *sys.path])
        for program in (["-m", "payments"], [f"{root}/bin/pay"], [f"{root}/pay.pyz"]):
            subprocess.run([sys.executable, *program, name, endpoints], env={**os.environ, "PYTHONPATH": path}, check=True, timeout=30)


def case_gevent():
    """gevent patches threads after the import of the client."""
    program = """
import logging, sys, threading, coordination, gevent.monkey
gevent.monkey.patch_all(ssl=False)
logging.disable()
with coordination.Client(sys.argv[2]) as client:
    finish = threading.Event()
    client.with_lock(sys.argv[1], lambda _: threading.Thread(target=finish.wait, daemon=True).start())
    assert not client.try_lock(sys.argv[1])
    finish.set()
"""
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}
    subprocess.run([sys.executable, "-c", program, name, endpoints], env=environment, check=True)
