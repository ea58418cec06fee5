# The header with the expected cluster in a request, and with the member's cluster in its response.
CLUSTER_HEADER = "coordination-cluster"

# The header of a response with the time of the cluster's last restore.
RESTORED_HEADER = "coordination-restored"


class ClusterPin:
    """Decides which cluster a client belongs to. ClusterPin.cs of the .NET client explains the rule."""

    def __init__(self, endpoint_count: int) -> None:
        self.id: str | None = None
        self._endpoint_count = endpoint_count
        self._own: set[object] = set()
        self._restored = 0
        self._foreign: set[str | None] = set()
        self._replaced: dict[object, tuple[str | None, bool]] = {}
        self._tried: dict[object, str | None] = {}

    def set_endpoint_count(self, count: int) -> None:
        """Called when members were discovered, or have left."""
        self._endpoint_count, self._replaced, self._tried = count, {}, {}

    def observe(self, endpoint: object, cluster: str | None, has_leader: bool, restored: int = 0) -> bool:
        """Records the result of a request, and returns whether the id has changed. A failed request has no cluster."""
        if cluster is not None and cluster == self.id:
            if has_leader:
                self._reject_successors()
            self._own.add(endpoint)
            self._restored = max(self._restored, restored)
        elif has_leader and (endpoint in self._own or (restored > self._restored and cluster not in self._foreign)):
            self._replaced[endpoint] = (cluster, restored > self._restored)
        if self._replaced:
            self._tried[endpoint] = cluster
        if not has_leader or (self.id is not None and not self._is_successor(endpoint, cluster)):
            return False
        self.id, self._restored, self._own, self._replaced, self._tried = cluster, restored, {endpoint}, {}, {}
        return True

    def _reject_successors(self) -> None:
        for endpoint, (cluster, is_restore) in self._replaced.items():
            if endpoint not in self._own:
                self._foreign.add(cluster)
            elif not is_restore:
                self._own.remove(endpoint)
        self._replaced, self._tried = {}, {}

    def _is_successor(self, endpoint: object, cluster: str | None) -> bool:
        found = list(self._tried.values())
        return endpoint in self._replaced and len(found) == self._endpoint_count and found.count(cluster) > found.count(self.id)
