#!/usr/bin/env bash
# Runs the JIT builds for linux-arm64 under qemu-user: a member with its silo, which is killed once, the proxy and DNS.
set -euo pipefail
if [ $# -ne 0 ]; then echo "usage: arm.sh" >&2 && exit 2; fi
repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
source "$repository/tests/deployments/network.sh"
arm=$repository/artifacts/arm
for program in qemu-aarch64 etcdctl curl dig; do
    command -v $program > /dev/null || fail "Install Debian's packages qemu-user, etcd-client, curl and bind9-dnsutils."
done

# Separate package lists leave the architectures of this system unchanged.
unpack_libraries() (
    mkdir -p "$arm"/apt/lists/partial && cd "$arm/apt"
    options=(-qq -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o Dir::State="$PWD" -o Dir::State::status=/dev/null
        -o Dir::Cache="$PWD" -o APT::Sandbox::User=root)
    apt-get "${options[@]}" update
    apt-get "${options[@]}" download libc6 libgcc-s1 libstdc++6 libssl3 zlib1g
    for package in *.deb; do dpkg-deb --extract "$package" "$arm/system"; done
)

publish() {
    dotnet publish "$repository/$1" --configuration Release --runtime linux-arm64 --self-contained --output "$arm/$2" \
        --property:PublishReadyToRun=false --nologo --verbosity quiet
}

# The script starts again in namespaces without a network.
if [ $$ -ne 1 ]; then
    echo "== Debian's libraries and the programs for Arm"
    unpack_libraries
    publish coordinator/Coordination.Server server
    publish proxy/Coordination.Proxy proxy
fi

isolate
cd $work
export QEMU_LD_PREFIX=$arm/system TMPDIR=$work

# The emulator translates code again whenever .NET changes the protection of its page.
export DOTNET_EnableWriteXorExecute=0

http() { curl --silent --fail --max-time 60 --noproxy '*' "$@"; }
etcdctl() { ETCDCTL_API=3 command etcdctl --command-timeout=60s --dial-timeout=60s "$@"; }
expect() { [[ $2 == *"$1"* ]] || fail "Expected '$1', and got '$2'."; }
crash() { kill -KILL "$1" && wait "$1" 2> /dev/null || true; }

start_store() {
    qemu-aarch64 "$arm/server/coordinator" --data-dir=data --dns-listen=127.0.0.1:8600 &> store.log &
    store=$!
    eventually http http://127.0.0.1:2379/readyz
    eventually grep 'Silo .* is active' store.log
}

echo "== The store with its silo"
expect linux-arm64 "$(qemu-aarch64 "$arm/server/coordinator" --version)"
start_store

# An emulated JIT compiler makes each first call slow.
eventually etcdctl put services/store/1 '{"address":"127.0.0.1","port":2379}'
expect held "$(etcdctl lock locks/a echo held)"
crash "$store"
start_store

echo "== The proxy and DNS, with the member as the instance"
qemu-aarch64 "$arm/proxy/coordination-proxy" --coordinators http://127.0.0.1:2379 --listen http://127.0.0.1:8080 &> proxy.log &
eventually http http://127.0.0.1:8080/store/version
expect etcdserver "$(http http://127.0.0.1:8080/store/version)"
expect 127.0.0.1 "$(dig +short +timeout=20 -p 8600 @127.0.0.1 store.service.coordination)"
kill -TERM "$store"
wait "$store" || fail "The store did not stop cleanly: $(tail -n 5 store.log)"
echo passed
