#!/usr/bin/env bash
# Runs the system tier: the tests that need root, Linux, other programs or a long time. The last line is `N passed, N failed`.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_CLI_UI_LANGUAGE=en

if [ $# -gt 0 ]; then
    echo "usage: tests/system.sh"
    echo "Builds the solution with analyzers, and runs the tests that plain 'dotnet test' leaves out. It needs root, and installs the"
    echo "Debian packages in tests/system-packages.txt if they are missing. The results stay in artifacts/test-results."
    [[ $1 == --help || $1 == -h ]] && exit || exit 2
fi

# Whatever fails before the tests is one failure, said in the same form.
set -E
trap 'echo "0 passed, 1 failed"' ERR
[ "$(id -u)" -eq 0 ] || { echo "These tests mount disks and create network namespaces. Run them as root." >&2 && false; }

results=$PWD/artifacts/test-results
compiled=$PWD/artifacts/test-programs
rm -rf "$results" "$compiled"
mkdir -p "$results"

. tests/short-runs.sh

# Each line of the list has a package, and possibly a command that makes it unnecessary.
install_packages() {
    local missing=()
    while read -r package command; do
        if ! command -v "${command:-/}" > /dev/null && ! dpkg-query --show "$package" &> /dev/null; then missing+=("$package"); fi
    done < tests/system-packages.txt
    [ ${#missing[@]} -gt 0 ] || return 0
    echo "Installing these Debian packages: ${missing[*]}"
    { apt-get update && apt-get install --yes --no-install-recommends "${missing[@]}"; } &> "$results/packages.log" ||
        { echo "warning: not all packages could be installed"; tail -n 3 "$results/packages.log"; }
}

install_modules() {
    (cd "artifacts/bin/Coordination.$1.Tests/release/$2" && npm ci --ignore-scripts --no-audit --no-fund) &> "$results/modules.log" ||
        tail -n 3 "$results/modules.log"
}

# Tests install what they miss, so that they also run alone. But a browser takes minutes, and the test would be stopped as hung.
install_packages &
installer=$!

# The compiler's garbage collector for servers takes a quarter of its time.
echo "Building the solution, with analyzers."
DOTNET_gcServer=0 dotnet build Coordination.sln --configuration Release --verbosity quiet
wait "$installer"
install_modules Conformance Clients/Node
install_modules Ctl Backups/Places/S3Server

# Runs test programs, named by a list with spaces. One in which no test has ended for ten minutes is stopped, with a memory dump.
# Exit code 8 means that a program has no test in this tier. Tests send Ctrl+C and hang-ups, which background jobs would ignore.
outcome=0
run() {
    local name modules=
    for name in $1; do modules+="artifacts/bin/Coordination.$name.Tests/release/Coordination.$name.Tests.dll;"; done
    env --default-signal=INT,HUP dotnet test --test-modules "${modules%;}" "${@:2}" \
        --filter-trait Tier=System --fail-skips on --ignore-exit-code 8 --timeout 20m --results-directory "$results" \
        --hangdump --hangdump-timeout 10m --hangdump-type Mini --report-xunit-ctrf | tee -a "$results/output.txt" || outcome=1
}

# The tests start the programs so often that Native AOT saves a third of the time.
echo "Building the previous release, and the Native AOT programs."
compiler=
if [ -z "${COORDINATOR_EXECUTABLE:-}" ]; then
    dotnet publish tests/CompiledPrograms --configuration Release --property:Native=true,BuildProjectReferences=false --verbosity quiet &
    compiler=$!
    export COORDINATOR_EXECUTABLE=$compiled/coordinator COORDCTL_EXECUTABLE=$compiled/coordctl PROXY_EXECUTABLE=$compiled/coordination-proxy
fi

site=()
tests/previous-release.sh > /dev/null || if [ $? -eq 3 ]; then
    echo "warning: the upgrade from the previous release is not tested."
    site=(--filter-not-class '*.UpgradeTests')
fi

# The compiler mostly uses one core. These tests start none of its programs, and use the others.
in_process="Benchmarks Linearizability Partitioning Programs Raft Replication Silo Simulation StateMachine Storage Transport"
run "$in_process" --max-parallel-test-modules "$(nproc)"
[ -z "$compiler" ] || wait "$compiler"
trap - ERR

# Many tests wait for elections, leases and silos, so more programs run than there are cores.
others=$(printf '%s\n' tests/*.Tests | cut -d. -f2 | grep -vxE "Site|${in_process// /|}")
run "$others" --filter-not-class '*.WorstRequestTests' '*.Examples.Tests.ShopTests' --max-parallel-test-modules $(($(nproc) + 1))

# It starts ten JIT-compiled processes within one time limit.
run Examples --filter-class '*.ShopTests'

# These keep locks under load, so they need all cores.
run Api --filter-class '*.WorstRequestTests'
run Site "${site[@]}"

tests/summarize.sh "$outcome" "$results/output.txt"
