"""The clients and checks that all cases share."""

import base64
import logging
import sys
import urllib.request
from unittest import TestCase

from coordination import Client

name, endpoints = f"python-{sys.argv[1]}", sys.argv[2]
client, other = Client(endpoints, stop_timeout=0.2), Client(endpoints)
raises = TestCase().assertRaisesRegex
logging.getLogger("coordination").addFilter(lambda record: "background task" in record.msg)


def remove(lock):
    body = b'{"key":"%s"}' % base64.b64encode(lock.key.encode())
    urllib.request.urlopen(f"{endpoints.split(',')[0]}/v3/kv/deleterange", body).close()
    return lock


def is_held():
    """Waits for longer than the stop timeout of the client."""
    if lock := other.try_lock(name, wait=0.5):
        lock.release()
    return not lock


def assert_released():
    other.try_lock(name, wait=20).release()


def take_token(name):
    return client.with_lock(name, lambda lock: lock.fencing_token)
