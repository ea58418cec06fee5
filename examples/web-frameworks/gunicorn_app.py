"""A WSGI service and its configuration. Run it with: PORT=9093 gunicorn -c python:gunicorn_app gunicorn_app:app

The master registers and leads. Each forked worker gets its own session from the same client.
"""

import json
import os
import signal
import threading

from coordination import Client

PORT = int(os.environ.get("PORT", 9093))
bind, workers, preload_app = f"127.0.0.1:{PORT}", 2, True
client = Client(os.environ.get("COORDINATION_ENDPOINTS", "http://127.0.0.1:2379"))


def app(environ, start_response):
    if environ["PATH_INFO"].startswith("/pay/"):
        with client.lock(f"payments/{environ['PATH_INFO'].removeprefix('/pay/')}") as lock:
            result = {"token": str(lock.fencing_token)}
    else:
        result = {"port": client.discover("payments").pick().port}
    start_response("200 OK", [("Content-Type", "application/json")])
    return [json.dumps(result).encode()]


def settle(leadership):
    # Start no child process here: gunicorn's master would take its exit code for that of a worker.
    while not leadership.wait_lost(10):
        os.write(1, b"Settling payments\n")


def when_ready(server):
    registration = client.register("payments", address="127.0.0.1", port=PORT)
    threading.Thread(target=lambda: client.run_as_leader("payments", settle, registration=registration), daemon=True).start()

    # gunicorn has no hook before it stops its workers, which must keep serving during the drain.
    stop = signal.signal(signal.SIGTERM, lambda *received: (client.close(), stop(*received)))


def worker_exit(server, worker):
    # gunicorn can also call this in the master.
    if worker.pid == os.getpid():
        client.close()


def on_exit(server):
    client.close()
