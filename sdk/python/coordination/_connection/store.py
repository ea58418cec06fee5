import base64
import json
from dataclasses import dataclass

from .http import Http, Json, Request


@dataclass(frozen=True)
class Entry:
    key: str
    value: str
    lease: int
    created: int
    modified: int


class Store:
    """Reads and writes the keys of recipes with etcd's JSON routes."""

    def __init__(self, http: Http) -> None:
        self._http = http

    async def read(self, key: str) -> list[Entry]:
        """Reads a key, or all keys with a prefix that ends with a slash."""
        return to_entries(await self._http.call(range_request(key)))

    async def find(self, key: str) -> Entry | None:
        return next(iter(await self.read(key)), None)

    async def commit(self, compare: list[Json], *success: Json) -> bool:
        """Writes if all conditions are true, and returns whether they were."""
        return bool((await self._http.call(Request("POST", "/v3/kv/txn", {"compare": compare, "success": success}))).get("succeeded"))


def key_range(key: str) -> Json:
    return {"key": _encode(key), "range_end": _encode(key[:-1] + "0") if key.endswith("/") else ""}


def range_request(key: str) -> Request:
    return Request("POST", "/v3/kv/range", key_range(key))


def is_unchanged(entry: Entry) -> Json:
    return {"key": _encode(entry.key), "target": "MOD", "mod_revision": str(entry.modified)}


def is_created_at(key: str, revision: int) -> Json:
    return {"key": _encode(key), "target": "CREATE", "create_revision": str(revision)}


def put(key: str, value: str, lease: int | None = None) -> Json:
    """Without a lease, the key keeps its own."""
    return {"request_put": {"key": _encode(key), "value": _encode(value), "lease": str(lease or 0), "ignore_lease": lease is None}}


def remove(key: str) -> Json:
    return {"request_delete_range": {"key": _encode(key)}}


def to_entries(response: Json) -> list[Entry]:
    return [
        Entry(
            _decode(kv["key"]), _decode(kv.get("value", "")), int(kv.get("lease", 0)), int(kv["create_revision"]), int(kv["mod_revision"]))
        for kv in response.get("kvs", ())
    ]


def fields_of(entry: Entry | None) -> Json:
    """Returns the fields of a JSON object, and none for any other value."""
    try:
        return {**json.loads(entry.value)} if entry else {}
    except (TypeError, ValueError):
        return {}


def _encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def _decode(text: str) -> str:
    return base64.b64decode(text).decode(errors="replace")
