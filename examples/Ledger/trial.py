#!/usr/bin/env python3
"""Runs the ledger in .NET and in Python behind the proxy. Deploys, hands over, kills and freezes its leaders under load.

usage: examples/Ledger/trial.py, with coordinator, coordctl, coordination-proxy and Ledger in the PATH; see examples/README.md
"""
import base64
import http.client
import itertools
import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time

CALLERS = 4
HERE = os.path.dirname(os.path.abspath(__file__))


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


SERVER, PEER, PROXY = f"http://127.0.0.1:{free_port()}", f"http://127.0.0.1:{free_port()}", free_port()
processes = {}
results = []  # For each request: its entry, the instance that wrote it or None, and its duration.
finished = threading.Event()


def wait_for(what, condition):
    end = time.monotonic() + 90
    while not condition():
        if time.monotonic() > end:
            sys.exit(f"Timed out while waiting for {what}.")
        time.sleep(0.1)


def coordctl(*arguments):
    return subprocess.run(["coordctl", f"--endpoints={SERVER}", *arguments], capture_output=True, text=True, timeout=90).stdout


def start(name, *command):
    with open(f"{name}.log", "w") as log:
        processes[name] = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)


def add(name):
    """Starts an instance, and waits until it is a candidate. After a crash, requests must outlast the lease and a start."""
    port = str(free_port())
    if name.startswith("python"):
        start(name, "coordctl", f"--endpoints={SERVER}", "run", "--service=ledger", "--leader=ledger", f"--id={name}", f"--port={port}",
              "--ttl=3s", "--metadata=proxy.leader-wait=15s", "--", sys.executable, f"{HERE}/ledger.py", name, port, SERVER)
    else:
        start(name, "Ledger", f"--Server={SERVER}", f"--Instance:Id={name}", f"--urls=http://127.0.0.1:{port}",
              "--Instance:Metadata:proxy.leader-wait=15s", "--Logging:LogLevel:Microsoft=Warning")
    wait_for(name, lambda: name in coordctl("elections"))


def post(entry):
    connection = http.client.HTTPConnection("127.0.0.1", PROXY, timeout=30)
    try:
        connection.request("POST", f"/ledger/{entry}")
        response = connection.getresponse()
        return response.read().decode().split()[-1] if response.status == 200 else None
    except (OSError, http.client.HTTPException):
        return None
    finally:
        connection.close()


def send_requests(caller):
    for number in itertools.count():
        entry, began = f"{caller}-{number}", time.monotonic()
        results.append((entry, post(entry), time.monotonic() - began))
        if finished.wait(0.02):
            return


def step(title, action, leader):
    """Changes the leader, waits for requests to the new one, and returns the number of failed requests."""
    first = len(results)
    action()
    wait_for(f"requests to {leader}", lambda: sum(writer == leader for _, writer, _ in results[first:]) >= 100)
    seen = results[first:]
    failed = sum(writer is None for _, writer, _ in seen)
    print(f"{title:36}{len(seen):9}{failed:8}{max(took for _, _, took in seen):11.2f} s", flush=True)
    return failed


def hand_over(name):
    coordctl("elections", "elections/ledger", "--hand-over", name)


def replace(old, new, how):
    add(new)
    processes[old].send_signal(how)


def count_entries():
    """Returns the writes with a smaller token than an earlier one, the confirmed entries that are missing, and those written twice."""
    stored = json.loads(coordctl("get", "--prefix", "examples/ledger/", "--sort-by=MODIFY", "-w", "json"))["kvs"]
    tokens = [int(base64.b64decode(key["value"])) for key in stored]
    entries = {base64.b64decode(key["key"]).decode().split("/")[-1] for key in stored}
    return (sum(token < newest for token, newest in zip(tokens, itertools.accumulate(tokens, max))),
            sum(writer is not None and entry not in entries for entry, writer, _ in results),
            sum(key["version"] > 1 for key in stored))


def run():
    start("server", "coordinator", f"--listen-client-urls={SERVER}", f"--advertise-client-urls={SERVER}", f"--listen-peer-urls={PEER}",
          f"--initial-advertise-peer-urls={PEER}", f"--initial-cluster=default={PEER}")
    start("proxy", "coordination-proxy", f"--coordinators={SERVER}", f"--listen=http://127.0.0.1:{PROXY}",
          f"--admin=http://127.0.0.1:{free_port()}", "--state-file=proxy.json")
    add("dotnet-1")
    add("python-1")
    attempts = itertools.count()
    wait_for("the proxy", lambda: post(f"first-{next(attempts)}"))
    callers = [threading.Thread(target=send_requests, args=(caller,), daemon=True) for caller in range(CALLERS)]
    for caller in callers:
        caller.start()

    print(f"{'':36}{'requests':>9}{'failed':>8}{'longest':>13}")
    planned = step("hand over from .NET to Python", lambda: hand_over("python-1"), "python-1")
    planned += step("deploy Python, the leader", lambda: replace("python-1", "python-2", signal.SIGTERM), "dotnet-1")
    planned += step("deploy .NET, the leader", lambda: replace("dotnet-1", "dotnet-2", signal.SIGTERM), "python-2")
    planned += step("hand over from Python to .NET", lambda: hand_over("dotnet-2"), "dotnet-2")
    step("kill the .NET leader", lambda: replace("dotnet-2", "python-3", signal.SIGKILL), "python-2")
    step("kill coordctl of the Python leader", lambda: replace("python-2", "dotnet-3", signal.SIGKILL), "python-3")
    step("freeze coordctl of the Python leader", lambda: processes["python-3"].send_signal(signal.SIGSTOP), "dotnet-3")
    finished.set()
    for caller in callers:
        caller.join()

    former, lost, doubled = count_entries()
    print(f"Writes by a former leader: {former}. Lost entries: {lost}. Entries written twice: {doubled}.")
    return 1 if planned or former or lost else 0


with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    try:
        sys.exit(run())
    finally:
        for process in reversed(processes.values()):
            process.kill()
            process.wait()
