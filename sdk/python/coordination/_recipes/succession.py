import asyncio
import json
import math
import re

from .._connection.store import fields_of, is_unchanged, put, remove
from .._errors import CoordinationError, has_status
from .position import Position


class Succession:
    """Priorities and handovers, with the keys and rules of Candidacy.cs; see docs/reference/registry-layout.md."""

    def __init__(self, candidate: Position, election: str) -> None:
        self._candidate, self._store, self._lease = candidate, candidate.context.store, candidate.lease.id
        self._queue, self._prefix = f"{election}/", f"{election}.succession/"

    async def publish(self, priority: int) -> None:
        await self._store.commit([], put(f"{self._prefix}priority-{self._lease:x}", f"{priority:d}", self._lease))

    async def follow(self) -> None:
        """Runs until it is cancelled. A leader needs a watch only during a handover."""
        context = self._candidate.context
        while True:
            try:
                if self._candidate.ticket.stage == "holding":
                    await context.session.until_changed(f"{self._prefix}handover", 0)
                await context.watcher.follow([self._prefix, self._queue], self._step)
            except CoordinationError as error:
                # A user with permission only for the queue keeps its position.
                if has_status(error, 403):
                    return
                await asyncio.sleep(1)

    async def _step(self) -> bool:
        """Does what the election's state requires of the candidate. Returns whether it leads, and no handover is requested."""
        candidate = self._candidate
        succession = {entry.key.removeprefix(self._prefix): entry for entry in await self._store.read(self._prefix)}
        entries = sorted(await self._store.read(self._queue), key=lambda entry: entry.created) if succession else []
        queue = [entry.lease for entry in entries if entry.lease and "/" not in entry.key.removeprefix(self._queue)]
        request = succession.get("handover")
        to, is_accepted = fields_of(request).get("to"), fields_of(request).get("accepted") is True

        def rank(lease: int) -> float:
            if is_accepted and to == f"{lease:x}":
                return math.inf
            priority = succession.get(f"priority-{lease:x}")
            return int(priority.value) if priority and re.fullmatch(r"-?\d{1,10}", priority.value) else 0

        place = queue.index(self._lease) if self._lease in queue else -1
        if request and place >= 0 and to == f"{self._lease:x}" and (place == 0 or not is_accepted):
            write = remove(request.key) if place == 0 else put(request.key, json.dumps({"to": to, "accepted": True}))
            await self._store.commit([is_unchanged(request)], write)
        elif place == 0 and len(queue) > 1 and rank(queue[1]) == math.inf:
            candidate.is_handover_requested = True
            candidate.changed.notify()
        elif place > 0 and candidate.ticket.stage == "waiting" and max(map(rank, queue[place:])) > rank(self._lease):
            candidate.lose("a preferred candidate is behind this one")
        return request is None and candidate.ticket.stage == "holding"
