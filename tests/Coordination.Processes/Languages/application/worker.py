"""Runs the commands of the contract tests with the Python client. Worker.cs describes the protocol."""

import json
import math
import ssl
import sys
import threading
import traceback

from coordination import Cancellation, CancelledError, Client, RefusedError, UnavailableError

settings = json.loads(sys.argv[1])
tls = None
if settings["ca"]:
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.load_verify_locations(settings["ca"])
    tls.load_cert_chain(settings["cert"], settings["key"])
client = Client(
    settings["endpoints"], user=settings["user"], password=settings["password"] or "", tls=tls, ttl=settings["ttl"],
    attempt_timeout=settings["attemptTimeout"], request_timeout=settings["timeout"])
held = {}
cancellations = {}
output = threading.Lock()
ERRORS = {CancelledError: "cancelled", RefusedError: "refused", UnavailableError: "unavailable"}


def hold(id, lock):
    held[id] = lock
    return lock.fencing_token if lock else "held"


def execute(id, operation, name, value):
    match operation:
        case "lock":
            return hold(id, client.lock(name, cancel=cancellations[id]))
        case "try":
            return hold(id, client.try_lock(name, wait=float(value) / 1000))
        case "campaign":
            return hold(id, client.campaign(name, value, cancel=cancellations[id]))
        case "delayed":
            return hold(id, client.lock(name, lock_delay=3600))
        case "lead":
            registration = client.register(name, id=value, address="host")
            client.run_as_leader(name, lambda leadership: leadership.wait_lost(), registration=registration, priority=int(value))
        case "announced":
            return leader.id if (leader := client.discover(name).leader) else ""
        case "pick":
            return ",".join(sorted({client.discover(name).pick().id for _ in range(100)}))
        case "cancel":
            cancellations[name].cancel()
        case "release":
            held[name].__exit__()
        case "remaining":
            return 0 if held[name].is_lost else math.ceil(held[name].remaining * 1000)
        case "lost":
            notified = threading.Event()
            held[name].on_lost(notified.set)
            notified.wait()
            assert held[name].wait_lost(0)
        case "leader":
            return leader.value if (leader := client.leader(name)) else ""
        case "observe":
            return next(leader.fencing_token for leader in client.observe(name) if leader and leader.value == value)
        case "register":
            held[id] = client.register(name, id="one", address=value, port=80)
        case "instances":
            return ",".join(f"{one.address}:{one.port}" for one in client.instances(name))
    return ""


def run(command):
    try:
        result = execute(**command)
    except Exception as error:
        result = ERRORS.get(type(error)) or traceback.format_exc()
    with output:
        print(json.dumps([command["id"], str(result)]), flush=True)


with client:
    for line in sys.stdin:
        command = json.loads(line)
        cancellations[command["id"]] = Cancellation()
        threading.Thread(target=run, args=[command]).start()
