#!/usr/bin/env bash
# Runs the README's first command in a new copy, with an empty package cache and then with a full one. It tries the four uses and the
# console, and prints how long a new user waits. It needs curl and etcdctl.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
type curl etcdctl &> /dev/null || tests/install-packages.sh
unset DOTNET_TieredPGO DOTNET_TC_CallCountThreshold DOTNET_EnableWriteXorExecute DOTNET_GCgen0size

work=$(mktemp -d)
trap 'kill $(jobs -p) 2> /dev/null || true; wait; rm -rf "$work"' EXIT
export NUGET_PACKAGES=$work/packages NUGET_HTTP_CACHE_PATH=$work/responses DOTNET_NOLOGO=1 MSBUILDDISABLENODEREUSE=1
read -ra command < <(grep -m 1 '^dotnet run ' README.md)

eventually() {
    until "$@" &> /dev/null; do
        if [ "$SECONDS" -gt 600 ] || ! kill -0 "$program"; then cat "$work/output" && echo "failed: $*" && exit 1; fi
        sleep 0.2
    done
}

call() { curl --fail --silent --show-error --noproxy '*' "$@" > /dev/null; }

for cache in empty full; do
    mkdir "$work/$cache"
    git ls-files --cached --others --exclude-standard -z | tar --create --null --files-from - --ignore-failed-read |
        tar --extract --directory "$work/$cache"

    # A new user has no warm compiler server.
    : > "$work/output"
    SECONDS=0
    env --chdir="$work/$cache" SharedCompilationId="first-start-$$-$cache" "${command[@]}" --dns-listen=127.0.0.1:0 \
        --listen-client-urls=http://127.0.0.1:0 --proxy-listen=http://127.0.0.1:0 &> "$work/output" &
    program=$!
    eventually grep . "$work/output"
    progress=$SECONDS
    if grep -q 'is ready' "$work/output"; then echo "failed: The build showed no progress." && exit 1; fi
    eventually grep 'curl http' "$work/output"
    ready=$SECONDS

    store=$(grep -oP 'Store +\K\S+' "$work/output") proxy=$(grep -oP 'Proxy +\K\S+(?=SERVICE)' "$work/output")
    call -X PUT "$store/v1/services/hello/instances/a" -d "{\"address\":\"127.0.0.1\",\"port\":${store##*:},\"ttl\":\"600s\"}"
    eventually call "${proxy}hello/version"
    etcdctl --endpoints="$store" lock locks/tickets true
    etcdctl --endpoints="$store" elect elections/manager winner > "$work/$cache.leader" &
    eventually grep winner "$work/$cache.leader"
    kill $! && wait $!
    eventually call "$store/ui/"
    call "$store/ui/favicon.svg"

    echo "Package cache $cache: progress after $progress s, serving after $ready s, the console after $SECONDS s."
    kill "$program"
    wait "$program" || true
done
echo "2 passed, 0 failed"
