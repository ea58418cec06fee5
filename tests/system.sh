#!/usr/bin/env bash
# Runs the system tier: the tests that need root, Linux, other programs or more time. With --long, it runs the slowest of them instead,
# which are the long tier. The last line is `N passed, N failed`.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_CLI_UI_LANGUAGE=en

case "$*" in
    "") tier=(--filter-trait Tier=System --filter-not-trait Tier=Long) ;;
    --long) tier=(--filter-trait Tier=Long) ;;
    *)
        echo "usage: tests/system.sh [--long]"
        echo "Builds the solution with analyzers, and runs the system tier, or with --long the long tier. It needs root, and installs the"
        echo "Debian packages in tests/system-packages.txt if they are missing. The results stay in artifacts/test-results."
        [[ $1 == --help || $1 == -h ]] && exit || exit 2
        ;;
esac

# Whatever fails before the tests is one failure, said in the same form.
set -E
trap 'echo "0 passed, 1 failed"' ERR
[ "$(id -u)" -eq 0 ] || { echo "These tests mount disks and create network namespaces. Run them as root." >&2 && false; }

results=$PWD/artifacts/test-results
compiled=$PWD/artifacts/test-programs
rm -rf "$results" "$compiled"
mkdir -p "$results"

. tests/short-runs.sh

install_modules() {
    (cd "artifacts/bin/Coordination.$1.Tests/release/$2" && npm ci --ignore-scripts --no-audit --no-fund) &> "$results/modules.log" ||
        tail -n 3 "$results/modules.log"
}

# Tests install what they miss, so that they also run alone. But a browser takes minutes, and the test would be stopped as hung.
tests/install-packages.sh &
installer=$!

# The compiler's garbage collector for servers takes a quarter of its time.
echo "Building the solution, with analyzers."
DOTNET_gcServer=0 dotnet build Coordination.sln --configuration Release --verbosity quiet
wait "$installer"
install_modules Conformance Clients/Node
install_modules Ctl Backups/Places/S3Server

# A program in which no test has ended for ten minutes is stopped, with a memory dump. Exit code 8 means that it has no test in this tier.
# Tests send Ctrl+C and hang-ups, which background jobs would ignore.
run_program() {
    local status=0 output=$results/$1.txt
    echo "Running Coordination.$1.Tests."
    env --default-signal=INT,HUP dotnet test --test-modules "artifacts/bin/Coordination.$1.Tests/release/Coordination.$1.Tests.dll" \
        "${@:2}" --fail-skips on --timeout 20m --results-directory "$results" \
        --hangdump --hangdump-timeout 10m --hangdump-type Mini --report-xunit-ctrf &> "$output" || status=$?
    [ "$status" -eq 8 ] || flock "$results" tee -a "$results/output.txt" < "$output"
    rm "$output"
    [[ $status == [08] ]]
}
export -f run_program
export results

# run JOBS NAMES [FILTER...] starts the test programs in the order of their names, JOBS at a time.
outcome=0
run() {
    printf '%s\n' $2 | xargs --max-procs "$1" -I {} bash -c 'run_program "$@"' - {} "${tier[@]}" "${@:3}" || outcome=1
}

# The tests start the programs so often that Native AOT saves a third of the time.
compiler=
if [ -z "${COORDINATOR_EXECUTABLE:-}" ]; then
    echo "Building the Native AOT programs."
    dotnet publish tests/CompiledPrograms --configuration Release --property:Native=true,BuildProjectReferences=false --verbosity quiet &
    compiler=$!
fi

site=()
if [ $# -eq 0 ]; then
    echo "Building the previous release."
    tests/previous-release.sh > /dev/null || if [ $? -eq 3 ]; then
        echo "warning: the upgrade from the previous release is not tested."
        site=(--filter-not-class '*.UpgradeTests')
    fi
fi

# The compiler mostly uses one core. These tests need none of its programs, and use the others.
in_process="Partitioning Silo Simulation StateMachine Storage Linearizability Replication Transport Raft Benchmarks Programs"
run "$(nproc)" "$in_process"
run 1 Packages
if [ -n "$compiler" ]; then
    wait "$compiler"
    export COORDINATOR_EXECUTABLE=$compiled/coordinator COORDCTL_EXECUTABLE=$compiled/coordctl PROXY_EXECUTABLE=$compiled/coordination-proxy
fi
trap - ERR

# Many tests wait for elections, leases and silos, so more programs run than there are cores. The longest begin, so that none ends alone.
longest="Orleans Server Faults Conformance Ctl WebConsole Client Recipes Proxy Examples"
others=$(printf '%s\n' tests/*.Tests | cut -d. -f2 | grep -vxE "Site|Packages|${in_process// /|}|${longest// /|}")
run $(($(nproc) + 1)) "$longest $others" --filter-not-class '*.WorstRequestTests' '*.Examples.Tests.ShopTests'

# It starts ten JIT-compiled processes within one time limit.
run 1 Examples --filter-class '*.ShopTests'

# These keep locks under load, so they need all cores.
run 1 Api --filter-class '*.WorstRequestTests'
run 1 Site "${site[@]}"

tests/summarize.sh "$outcome" "$results/output.txt"
