"""The difference between the application and its libraries."""

import threading
from concurrent.futures import ThreadPoolExecutor

from .common import client, name, other


def case_libraries():
    library = {"__name__": "driver", "threading": threading}
    source = "def connect(): threading.Thread(target=threading.Event().wait, daemon=True).start()"
    exec(compile(source, "site-packages/driver.py", "exec"), library)
    with ThreadPoolExecutor() as pool:
        client.with_lock(name, lambda _: pool.submit(library["connect"]).result())
        other.try_lock(name).release()
