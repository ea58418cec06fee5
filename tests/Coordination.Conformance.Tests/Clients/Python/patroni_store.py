"""What two nodes of Patroni say to their store, with Patroni's own code: patroni_store.py HOST PORT SCOPE KIND [CA USER PASSWORD]. Fails by assertion."""

import json
import sys
import time

from patroni.dcs import get_dcs


def node(name, host, port, scope, kind, access):
    return get_dcs({
        "scope": scope, "name": name, "namespace": "/service/", "ttl": 20, "loop_wait": 2, "retry_timeout": 15,
        kind: {"hosts": [f"{host}:{port}"], **access},
    })


def settle(store, condition):
    """Patroni reads from a copy that a watch feeds."""
    for _ in range(100):
        cluster = store.get_cluster()
        if condition(cluster):
            return cluster
        time.sleep(0.1)
    raise AssertionError(f"not in time: {cluster}")


def main(host, port, scope, kind, *access):
    # Patroni 3 asks for the list of members before it signs in, which patched releases of etcd refuse. As proxies, hosts are used as given.
    secure = {
        "protocol": "https", "use_proxies": True, **dict(zip(("cacert", "username", "password"), access)),
    } if access else {}
    one, two = (node(name, host, port, scope, kind, secure) for name in ("one", "two"))
    assert one.get_cluster().is_unlocked()

    # One of them makes the database.
    assert one.initialize(create_new=True)
    assert not two.initialize(create_new=True)
    assert one.initialize(create_new=False, sysid="7123")
    assert one.set_config_value(json.dumps({"ttl": 20}))

    for store in (one, two):
        assert store.touch_member({"role": "replica", "state": "running", "conn_url": "postgres://127.0.0.1/"})
    assert one.attempt_to_acquire_leader()
    assert not two.attempt_to_acquire_leader()
    cluster = settle(two, lambda cluster: cluster.leader and len(cluster.members) == 2)
    assert (cluster.leader.name, cluster.initialize) == ("one", "7123")
    assert one.update_leader(1234)

    # The leader asks for a successor and goes.
    assert one.manual_failover("one", "two")
    assert settle(two, lambda cluster: cluster.failover).failover.candidate == "two"
    settle(one, lambda cluster: cluster.leader and cluster.failover)
    one.delete_leader(5678)
    settle(two, lambda cluster: cluster.is_unlocked())
    assert two.attempt_to_acquire_leader()
    assert settle(one, lambda cluster: cluster.leader).leader.name == "two"
    assert one.delete_cluster()
    print("done")


main(*sys.argv[1:])
