#!/usr/bin/env bash
# Runs the programs for Windows under Wine: a member that is killed, the proxy, a snapshot, and a cluster of three members.
set -euo pipefail
if [ $# -ne 1 ]; then echo "usage: windows.sh ARCHIVE-FROM-release/make.sh-windows" >&2 && exit 2; fi
repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
source "$repository/tests/deployments/network.sh"
archive=$(realpath "$1")
for program in wine curl; do command -v $program > /dev/null || fail "Install Debian's packages wine, wine64 and curl."; done

isolate "$@"
cd $work
tar --extract --file "$archive" --strip-components=1
export WINEPREFIX=$work/wine WINEDEBUG=-all TMPDIR=$work LC_ALL=C.UTF-8
unset DISPLAY DOTNET_ROOT

# With this protection of its code pages, .NET crashes under Wine 8 when it frees generated methods.
export DOTNET_EnableWriteXorExecute=0

# Without these libraries, Wine does not try to download Mono and Gecko.
WINEDLLOVERRIDES='mscoree=;mshtml=' wineboot --init &> wine.log
wineserver --wait
wineserver --persistent &>> wine.log
trap 'wineserver --kill' EXIT
wine winecfg -v win10 &>> wine.log

coordctl() { wine coordctl/coordctl.exe "$@" | tr -d '\r'; }
http() { curl --silent --fail --max-time 20 --noproxy '*' "$@"; }
expect() { [[ $2 == *"$1"* ]] || fail "Expected '$1', and got '$2'."; }

# Starts a member with a number, and further flags.
declare -a members
start() {
    wine coordinator/coordinator.exe --name="n$1" --data-dir="C:\\Jürgen 数\\n$1" \
        --{listen,advertise}-client-urls="http://127.0.0.1:${1}2379" \
        --{listen,initial-advertise}-peer-urls="http://127.0.0.1:${1}2380" "${@:2}" &>> "member-$1.log" &
    members[$1]=$!
}
await() { eventually http "http://127.0.0.1:${1}2379/readyz"; }
crash() { kill -KILL "${members[$1]}" && wait "${members[$1]}" 2> /dev/null || true; }

echo "== Versions"
expect win-x64 "$(wine coordinator/coordinator.exe --version)"
wine coordination-proxy/coordination-proxy.exe --version
coordctl version

echo "== A member that is killed"
export ETCDCTL_ENDPOINTS=http://127.0.0.1:42379 ETCDCTL_COMMAND_TIMEOUT=60s ETCDCTL_DIAL_TIMEOUT=60s
start 4
await 4
expect OK "$(coordctl put greeting hello)"
expect hello "$(coordctl get greeting)"
expect 'in use by another node' "$(wine coordinator/coordinator.exe --data-dir='C:\Jürgen 数\n4' 2>&1)"
crash 4
start 4
await 4
expect hello "$(coordctl get greeting)"
expect process_resident_memory_bytes "$(http http://127.0.0.1:42379/metrics)"

echo "== A request through the proxy, with the member as the instance"
coordctl put services/store/1 '{"address":"127.0.0.1","port":42379}'
wine coordination-proxy/coordination-proxy.exe --coordinators $ETCDCTL_ENDPOINTS --listen http://127.0.0.1:8080 \
    --state-file 'C:\proxy.state' &> proxy.log &
eventually http http://127.0.0.1:8080/store/version
expect etcdserver "$(http http://127.0.0.1:8080/store/version)"
eventually test -s wine/drive_c/proxy.state

echo "== A snapshot, a stop by Ctrl+C, and a restore"
coordctl snapshot save snapshot.db
kill -INT "${members[4]}"
wait "${members[4]}" || fail "The member did not stop cleanly: $(tail -n 5 member-4.log)"
coordctl snapshot restore snapshot.db --name=n5 --data-dir='C:\Jürgen 数\n5' --initial-cluster=n5=http://127.0.0.1:52380 \
    --initial-advertise-peer-urls=http://127.0.0.1:52380
start 5
await 5
expect hello "$(ETCDCTL_ENDPOINTS=http://127.0.0.1:52379 coordctl get greeting)"
crash 5

echo "== Three members with a second partition, of which one is killed"
cluster=--initial-cluster=n1=http://127.0.0.1:12380,n2=http://127.0.0.1:22380,n3=http://127.0.0.1:32380
for n in 1 2 3; do start $n $cluster; done
for n in 1 2 3; do await $n; done
ETCDCTL_ENDPOINTS=http://127.0.0.1:12379
coordctl put orders/1 first

# A command that has timed out can still create the partition, so the result decides.
has_partition() { [[ $(coordctl partitions) == *orders/* ]]; }
coordctl partitions create orders/ || eventually has_partition
crash 3
eventually coordctl put orders/2 second
start 3 $cluster
await 3
ETCDCTL_ENDPOINTS=http://127.0.0.1:32379
expect $'first\nsecond' "$(coordctl get --prefix --print-value-only orders/)"
echo passed
