# The header with the expected cluster in a request, and with the member's cluster in its response.
CLUSTER_HEADER = "coordination-cluster"


def _parse_name(name: str | None) -> tuple[str, int]:
    """Returns the id in a cluster's name, and the time of its last restore or 0."""
    restored = (name or "").partition(";restored=")[2]
    return (name or "").partition(";")[0], int(restored) if restored.isdecimal() else 0


class ClusterPin:
    """Decides which cluster a client belongs to. ClusterPin.cs of the .NET client explains the rule."""

    def __init__(self, endpoint_count: int) -> None:
        self.name: str | None = None
        self._endpoint_count = endpoint_count
        self._own: set[object] = set()
        self._members: set[object] = set()
        self._left: set[object] = set()
        self._former: set[object] = set()
        self._wiped: str | None = None
        self._foreign: set[str | None] = set()
        self._replaced: dict[object, tuple[str | None, bool]] = {}
        self._tried: dict[object, str | None] = {}

    def set_endpoint_count(self, count: int) -> None:
        """Called when members were discovered, or have left."""
        self._endpoint_count, self._replaced, self._tried = count, {}, {}

    def set_members(self, members: set[object]) -> None:
        """Called with the addresses of the current members. Another cluster at the address of a removed one is no successor."""
        self._left, self._members = (self._left | self._members) - members, members
        if len(members) >= len(self._former):
            self._former = set()

    def observe(self, endpoint: object, cluster: str | None, has_leader: bool) -> bool:
        """Records the result of a request, and returns whether the name has changed. A failed request has no cluster."""
        own = self.name
        is_restore = _parse_name(cluster)[1] > _parse_name(own)[1]
        can_be_member = not (self._members or self._former) or endpoint in self._members or endpoint in self._former
        returns = cluster == self._wiped and endpoint in self._former
        can_succeed = self._is_own(endpoint) or returns or (is_restore and can_be_member)
        if cluster is not None and cluster == own:
            if has_leader:
                self._reject_successors()
            self._own.add(endpoint)
        elif has_leader and can_succeed and (self._is_own(endpoint) or cluster not in self._foreign):
            self._replaced[endpoint] = (cluster, is_restore)
        if self._replaced:
            self._tried[endpoint] = cluster
        keeps_id = can_succeed and is_restore and _parse_name(cluster)[0] == _parse_name(own)[0]
        if not has_leader or not (own is None or keeps_id or self._is_successor(endpoint, cluster)):
            return False
        if own is not None:
            self._former, self._members = self._former | self._members, set()
            self._wiped = None if is_restore or returns else own
        self.name, self._own, self._replaced, self._tried = cluster, {endpoint}, {}, {}
        return True

    def _is_own(self, endpoint: object) -> bool:
        return endpoint in self._own and endpoint not in self._left

    def _reject_successors(self) -> None:
        for endpoint, (cluster, is_restore) in self._replaced.items():
            if not self._is_own(endpoint):
                self._foreign.add(cluster)
            elif not is_restore:
                self._own.remove(endpoint)
        self._replaced, self._tried = {}, {}

    def _is_successor(self, endpoint: object, cluster: str | None) -> bool:
        found = list(self._tried.values())
        return endpoint in self._replaced and len(found) == self._endpoint_count and found.count(cluster) > found.count(self.name)
