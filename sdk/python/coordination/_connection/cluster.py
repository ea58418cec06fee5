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
        self._has_choice = endpoint_count > 1
        self._members: list[str] | None = None
        self._found: dict[str, str | None] = {}
        self._former: dict[str, str | None] = {}
        self._tried: dict[str, str | None] = {}

    def set_endpoint_count(self, count: int) -> None:
        """Called when members were discovered, or have left."""
        self._endpoint_count, self._tried = count, {}
        self._has_choice |= count > 1

    def set_members(self, members: list[str]) -> bool:
        """Called with the ids of the current members. Returns whether an unknown member has joined, or a known one has left."""
        before, found = set(self._members or members), set(self._found.values())
        self._members = members
        if len(members) >= len(set(self._former.values())):
            self._former = {}
        return bool(set(members) - before - found or before.difference(members) & found)

    def locate(self, member: str, endpoint: str) -> None:
        """Records the endpoint that a member advertises."""
        self._found[endpoint] = member

    def observe(self, endpoint: str, cluster: str | None, has_leader: bool, member: str = "") -> None:
        """Records the result of a request. A failed request has no cluster."""
        if cluster is not None and cluster == self.name:
            if has_leader:
                self._reject_others()
            self._found[endpoint] = member
            if self._tried:
                self._tried[endpoint] = cluster
            return
        is_candidate = has_leader and self._can_be_member(endpoint)
        if is_candidate or self._tried:
            self._tried[endpoint] = cluster
        is_undecided = self.name is None or not self._has_choice
        if (is_undecided and has_leader) or (is_candidate and self._is_successor(endpoint, cluster)):
            self._former |= {known: self._found[known] for known in self._list_member_endpoints()}
            self._found = {**dict.fromkeys(self._found), endpoint: member}
            self.name, self._members, self._tried = cluster, None, {}

    def _is_successor(self, endpoint: str, cluster: str | None) -> bool:
        found = len(self._list_member_endpoints())
        size = found if self._members is None else min(len(self._members), self._endpoint_count)
        if 2 * found <= min(size, len(self._found)):
            return False
        count = self._count(cluster)
        is_preferred = len(self._tried) >= self._endpoint_count and count > self._count(self.name)
        if self._is_restore(cluster):
            return is_preferred or _parse_name(cluster)[0] == _parse_name(self.name)[0]
        return is_preferred and self._is_member(endpoint) and 2 * count > size

    def _reject_others(self) -> None:
        for endpoint, cluster in self._tried.items():
            if cluster not in (None, self.name) and not (self._is_restore(cluster) and self._is_member(endpoint)):
                self._found[endpoint] = None
                self._former.pop(endpoint, None)
        self._tried = {}

    def _is_restore(self, cluster: str | None) -> bool:
        return _parse_name(cluster)[1] > _parse_name(self.name)[1]

    def _is_member(self, endpoint: str) -> bool:
        member = self._found.get(endpoint)
        return member is not None and (self._members is None or member in self._members)

    def _list_member_endpoints(self) -> list[str]:
        return list(filter(self._is_member, self._found))

    def _can_be_member(self, endpoint: str) -> bool:
        return self._is_member(endpoint) or endpoint in self._former or (self._members is None and endpoint not in self._found)

    def _count(self, cluster: str | None) -> int:
        return sum(found == cluster and self._can_be_member(endpoint) for endpoint, found in self._tried.items())
