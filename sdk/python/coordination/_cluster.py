import threading

# The header with the expected cluster in a request, and with the member's cluster in its response.
CLUSTER_HEADER = "coordination-cluster"


class ClusterPin:
    """Decides which cluster a client belongs to. ClusterPin.cs of the .NET client explains the rule. Thread-safe."""

    def __init__(self, endpoint_count: int) -> None:
        self.id: str | None = None
        self._endpoint_count = endpoint_count
        self._mutex = threading.Lock()
        self._own: set[object] = set()
        self._replaced: set[object] = set()
        self._tried: dict[object, str | None] = {}

    def observe(self, endpoint: object, cluster: str | None, has_leader: bool) -> bool:
        """Records the result of a request, and returns whether the id has changed. A failed request has no cluster."""
        with self._mutex:
            if cluster is not None and cluster == self.id:
                if has_leader:
                    self._own -= self._replaced
                    self._replaced, self._tried = set(), {}
                self._own.add(endpoint)
            elif has_leader and endpoint in self._own:
                self._replaced.add(endpoint)
            if self._replaced:
                self._tried[endpoint] = cluster
            if not has_leader or (self.id is not None and not self._is_successor(endpoint, cluster)):
                return False
            self.id, self._own, self._replaced, self._tried = cluster, {endpoint}, set(), {}
            return True

    def _is_successor(self, endpoint: object, cluster: str | None) -> bool:
        found = list(self._tried.values())
        return endpoint in self._replaced and len(found) == self._endpoint_count and found.count(cluster) > found.count(self.id)
