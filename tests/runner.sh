# Builds and runs the test programs in Release. tests/system.sh and the release gate include this file, in the repository's root.
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_CLI_UI_LANGUAGE=en
. tests/short-runs.sh

published=$PWD/artifacts/test-programs

# The programs that take longest come first, so that none ends alone.
all_programs=$({
    printf '%s\n' Faults Conformance Ctl Orleans Recipes Server Examples WebConsole Client Proxy
    printf '%s\n' tests/*.Tests | cut -d. -f2
} | awk '!seen[$0]++')

# These keep locks under load, relay data at a fixed rate, or start many processes within one time limit. So they get all cores.
declare -A exclusive=(
    [Api]='*.WorstRequestTests' [Ctl]='*.FloodTests' [Examples]='*.ShopTests' [Site]='Coordination.*'
    [Server]='*.SlowFollowerTests *.StalledFollowerTests *.SiteLoadTests *BurstTests'
)

require_root() {
    [ "$(id -u)" -eq 0 ] || { echo "These tests mount disks and create network namespaces. Run them as root." >&2 && false; }
}

build_tests() {
    # Tests install what they miss, so that they also run alone. But a browser takes minutes, and the test would be stopped as hung.
    tests/install-packages.sh &
    local installer=$! folder

    # The compiler's garbage collector for servers takes a quarter of its time.
    echo "Building the solution, with analyzers."
    DOTNET_gcServer=0 dotnet build Coordination.sln --configuration Release --verbosity quiet
    wait "$installer"
    for folder in Conformance.Tests/release/Clients/Node Ctl.Tests/release/Backups/Places/S3Server; do
        env --chdir="artifacts/bin/Coordination.$folder" npm ci --ignore-scripts --no-audit --no-fund &> artifacts/modules.log ||
            tail -n 3 artifacts/modules.log
    done
}

# Publishes the server as the Debian package has it, from the libraries of build_tests.
publish_server() {
    echo "Publishing the server."
    dotnet publish coordinator/Coordination.Server --configuration Release --property:Packaged=true,BuildProjectReferences=false \
        --output "$published" --verbosity quiet
}

# start_results FOLDER: the following runs use the published server, and leave their output and durations in this folder.
start_results() {
    export results=$1 JIT_COORDINATOR_EXECUTABLE=$published/coordinator
    rm -rf "$results"
    mkdir -p "$results"
    touch "$results/output.txt"
}

# run_program NAME [OPTION...] runs Coordination.NAME.Tests. Exit code 8 means that the options select no test.
# A program in which no test has ended for a while is stopped, with a memory dump. Tests send Ctrl+C and hang-ups, which background jobs
# would ignore.
run_program() {
    local status=0 output=$results/$1.txt
    echo "Running Coordination.$1.Tests."
    env --default-signal=INT,HUP dotnet test --test-modules "artifacts/bin/Coordination.$1.Tests/release/Coordination.$1.Tests.dll" \
        "${@:2}" --fail-skips on --timeout 29m --results-directory "$results" \
        --hangdump --hangdump-timeout "${hang_limit:-10m}" --hangdump-type Mini --report-xunit-ctrf &> "$output" || status=$?
    [ "$status" -eq 8 ] || flock "$results" tee -a "$results/output.txt" < "$output"
    rm "$output"
    return "$status"
}

# Prints the patterns that the file $selection has for a program. Without a selection, that is all its tests.
patterns_of() {
    if [ -z "${selection:-}" ]; then echo 'Coordination.*' && return; fi
    awk -v name="$1" '$1 == name { print "*." $2 ($2 ~ /Tests\./ ? "*" : ".*") }' "$selection"
}

run_selected() {
    local patterns
    mapfile -t patterns < <(patterns_of "$1")
    [ ${#patterns[@]} -eq 0 ] || run_program "$@" --filter-method "${patterns[@]}" || [ $? -eq 8 ] || touch "$results/failed"
}

# run_programs NAMES [OPTION...] runs several programs, and fails if one of them does.
# One program runs for each core. With more, new servers wait so long for the JIT compiler that their tests time out.
run_programs() {
    local name class classes
    for name in $1; do
        while [ "$(jobs -pr | wc -l)" -ge "$(nproc)" ]; do wait -n || true; done
        read -ra classes <<< "${exclusive[$name]:-}"
        run_selected "$name" "${@:2}" ${classes:+--filter-not-class "${classes[@]}"} &
    done
    wait
    for name in $1; do
        read -ra classes <<< "${exclusive[$name]:-}"
        for class in "${classes[@]}"; do run_selected "$name" "${@:2}" --filter-class "$class"; done
    done
    [ ! -e "$results/failed" ]
}

run_system_tier() { run_programs "$all_programs" --filter-trait Tier=System --filter-not-trait Tier=Long; }

run_long_tier() { run_programs "$all_programs" --filter-trait Tier=Long; }

run_landing_tests() { selection=tests/landing.txt run_system_tier; }
