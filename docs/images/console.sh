#!/usr/bin/env bash
# Takes the pictures of the console from a running example: three members, two proxies, and three services under load.
# usage: docs/images/console.sh [SECONDS]     (the duration of the load, which the graphs show; default: 240)
# Needs chromium, node, python3 and curl. It runs in a network of its own.
# COORDINATOR_EXECUTABLE, PROXY_EXECUTABLE and COORDCTL_EXECUTABLE select other builds.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$here/../..
seconds=${1:-240}
coordinator=${COORDINATOR_EXECUTABLE:-$root/artifacts/bin/Coordination.Server/release/coordinator}
proxy=${PROXY_EXECUTABLE:-$root/artifacts/bin/Coordination.Proxy/release/coordination-proxy}
coordctl=${COORDCTL_EXECUTABLE:-$root/artifacts/bin/Coordination.Ctl/release/coordctl}
tickets=$root/artifacts/bin/Tickets/release/Tickets

if [ "${2:-}" != inside ]; then
    [ -n "${COORDINATOR_EXECUTABLE:-}" ] || dotnet build "$root/coordinator/Coordination.Server" -c Release --nologo -v quiet
    [ -n "${PROXY_EXECUTABLE:-}" ] || dotnet build "$root/proxy/Coordination.Proxy" -c Release --nologo -v quiet
    [ -n "${COORDCTL_EXECUTABLE:-}" ] || dotnet build "$root/coordinator/Coordination.Ctl" -c Release --nologo -v quiet
    dotnet build "$root/examples/Tickets" -c Release --nologo -v quiet
    exec unshare --map-root-user --net --uts "$here/console.sh" "$seconds" inside
fi

folder=$(mktemp -d)
stop() {
    kill -9 $(jobs -p) || true
    wait
    rm -rf "$folder"
}
trap 'stop 2> /dev/null' EXIT
ip link set lo up
cd "$folder"

node=http://127.0.0.1:2379
put() { curl --silent --fail --retry 60 --retry-delay 1 --retry-all-errors -o /dev/null -X PUT "$node/v1/$1" -d "$2"; }

# load RATE URL [OPTION...]: sends requests until the script ends.
load() { curl --silent --rate "$1/s" "${@:3}" "$2?request=[1-1000000]" > /dev/null & }

echo "Starting the members, the services and the proxies."
for n in 1 2 3; do
    client=http://127.0.0.$n:2379 peer=http://127.0.0.$n:2380
    "$coordinator" --name "node-$n" --check-networks 127.0.0.0/8 \
        --listen-client-urls "$client" --advertise-client-urls "$client" --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
        --initial-cluster node-1=http://127.0.0.1:2380,node-2=http://127.0.0.2:2380,node-3=http://127.0.0.3:2380 &> "node-$n.log" &
done

# Version 2 of the tutorial's service is a canary. Version 3 is not in the split, so it gets no requests.
put config/proxy '{"text":"{\"services\":{\"tickets\":{\"split\":[{\"version\":\"1\",\"weight\":80},{\"version\":\"2\",\"weight\":20}]}}}"}'
n=0
for version in 1 1 2 3; do
    n=$((n + 1))
    "$tickets" "--Instance:Id=tickets-$n" "--Instance:Version=$version" "--urls=http://127.0.0.1:500$n" \
        --Logging:LogLevel:Default=Warning &> "tickets-$n.log" &
done

# The members check the other services: two file servers, and a mailer that does not run.
register() { put "services/$1/instances/$1-$2" '{"address":"127.0.0.1","port":'"$3"',"permanent":true,"metadata":{"check":"tcp"}}'; }
for n in 1 2; do
    python3 -m http.server --bind 127.0.0.1 --directory "$root/docs" "600$n" &> /dev/null &
    register manual $n "600$n"
done
register mailer 1 2525

# One process holds a lock, and another one waits for it.
for n in 1 2; do
    "$coordctl" --endpoints $node lock locks/tickets-export &> "lock-$n.log" &
done

for n in 1 2; do
    hostname "edge-$n"
    "$proxy" --coordinators $node --state-file= --listen "http://127.0.0.$n:8080" --admin "http://127.0.0.$n:8081" &> "edge-$n.log" &
    curl --silent --fail --retry 60 --retry-delay 1 --retry-all-errors -o /dev/null "http://127.0.0.$n:8080/tickets/"
    load 15 "http://127.0.0.$n:8080/tickets/"
    load 3 "http://127.0.0.$n:8080/manual/README.md"
done

echo "Sending requests for $seconds seconds. The sales rise after half of that time."
load 3 http://127.0.0.1:8080/tickets/sell -X POST
sleep $((seconds / 2))
load 5 http://127.0.0.2:8080/tickets/sell -X POST
sleep $((seconds / 2))

node "$here/screenshots.js" "$folder/browser" "$node/ui/" \
    "" 940 "$here/console-overview.png" \
    services/tickets 1175 "$here/console-service.png" \
    proxy 620 "$here/console-proxy.png" \
    map 580 "$here/console-map.png"
