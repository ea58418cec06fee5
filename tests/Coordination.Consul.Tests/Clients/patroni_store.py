"""What two nodes of Patroni say to Consul, with Patroni's own code: patroni_store.py PORT. Fails by assertion."""

import sys

from patroni.dcs import get_dcs


def node(name):
    return get_dcs({
        "scope": "patroni", "name": name, "namespace": "/service/", "ttl": 600, "loop_wait": 2, "retry_timeout": 90,
        "consul": {"host": f"127.0.0.1:{sys.argv[1]}", "register_service": True},
    })


one, two = node("one"), node("two")
assert one.get_cluster().is_unlocked()
assert one.initialize(create_new=True)
assert not two.initialize(create_new=True)

# The address is outside of --check-networks, so the checks do not run.
for store in (one, two):
    assert store.touch_member({
        "role": "replica", "state": "running", "conn_url": "postgres://192.0.2.1:5432/", "api_url": "http://192.0.2.1:8008/patroni",
    })
assert [entry["ServiceID"] for entry in one._client.catalog.service("patroni")[1]] == ["patroni/one", "patroni/two"]

assert one.attempt_to_acquire_leader()
assert not two.attempt_to_acquire_leader()
cluster = two.get_cluster(True)
assert (cluster.leader.name, len(cluster.members)) == ("one", 2)
two.watch(None, 0)
assert not two.watch(cluster.leader.index, 1.1)
one.get_cluster(True)
assert one.update_leader(1234)

one.delete_leader(5678)
assert two.watch(cluster.leader.index, 60)
assert two.attempt_to_acquire_leader()
assert one.get_cluster(True).leader.name == "two"
assert one.deregister_service("patroni/one") and two.deregister_service("patroni/two")
assert one.delete_cluster()
print("done")
