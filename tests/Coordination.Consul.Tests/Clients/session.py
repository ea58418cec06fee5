"""The usual work of python-consul or python-consul2: session.py PORT before|after. Fails by assertion."""

import sys

import consul


def services_before(client):
    assert client.agent.self()["Config"]["Datacenter"] == "dc1"
    assert client.status.leader() in client.status.peers()
    client.agent.service.register("python", service_id="python/1", port=80, tags=["blue"], check=consul.Check.ttl("10m"))
    index, found = client.health.service("python", passing=True)
    assert found == []
    assert client.agent.check.ttl_pass("service:python/1")
    _, found = client.health.service("python", index=index, wait="5m", passing=True, tag="blue")
    assert [entry["Service"]["Port"] for entry in found] == [80]


def keys_before(client):
    assert client.kv.get("python/lock")[1] is None
    session = client.session.create(name="python", ttl=600, lock_delay=0, behavior="delete")
    assert client.kv.put("python/lock", "mine", acquire=session, flags=2**64 - 1)
    assert not client.kv.put("python/lock", "other", cas=0)


def services_after(client):
    assert client.agent.check.ttl_pass("service:python/1")
    assert client.agent.check.register("queue", consul.Check.ttl("10m"), service_id="python/1")
    assert client.agent.check.ttl_warn("queue") and client.agent.check.ttl_fail("queue", "full")
    assert client.agent.checks()["queue"]["Output"] == "full"
    assert client.agent.check.deregister("queue")
    assert client.catalog.services()[1]["python"] == ["blue"]
    assert client.catalog.service("python")[1][0]["ServiceID"] == "python/1"
    assert client.agent.service.maintenance("python/1", "true", "upgrade")
    assert client.health.service("python", passing=True)[1] == []
    assert client.agent.service.deregister("python/1")
    assert "python/1" not in client.agent.services()


def keys_after(client):
    index, entry = client.kv.get("python/lock")
    assert (entry["Value"], entry["Flags"]) == (b"mine", 2**64 - 1)
    assert client.session.renew(entry["Session"])["Name"] == "python"
    assert client.kv.get("python/", keys=True)[1] == ["python/lock"]
    assert client.session.destroy(entry["Session"])
    assert client.kv.get("python/lock", index=index)[1] is None


for part in ["services", "keys"]:
    globals()[f"{part}_{sys.argv[2]}"](consul.Consul(host="127.0.0.1", port=int(sys.argv[1])))
print("done")
