# The steps that the parts of the release gate are made of. Each part has its own empty folder, $results.

# The programs of the archive and the Debian packages, and the same with the Native AOT server.
shipped=$state/programs/shipped native=$state/programs/native

# explicit PROGRAM CLASS... runs the explicit tests of each class, alone. A class without any is a failure.
explicit() {
    local class
    for class in "${@:2}"; do hang_limit=28m run_program "$1" --explicit only --filter-class "*.$class"; done
}

# Runs a step in a network namespace with only a loopback interface.
offline() { unshare --net bash -ec "$(declare -f explicit run_program)"'; ip link set lo up; "$@"' - "$@"; }

simulate() { dotnet artifacts/bin/Coordination.Simulation/release/Coordination.Simulation.dll --minutes 1 "$@"; }

use_debian() { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends "$@"; }

use_conda() {
    micromamba create --yes --quiet --prefix "$results/conda" --override-channels --channel conda-forge "$@"
    PATH=$results/conda/bin:$PATH
}

use_kubernetes() {
    tests/install-packages.sh
    use_debian jq
    use_conda kubernetes-server=1.34.3 kubernetes-client=1.34.3 kubernetes-helm=4.2.0
}

make_programs() {
    deploy/release/make.sh --output "$results" --architecture "$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')" programs aot-server
    mkdir "$shipped"
    tar --extract --strip-components=1 --directory "$shipped" --file "$results"/programs/*.tar.gz
    cp -r "$shipped" "$native"
    tar --extract --strip-components=1 --directory "$native" --file "$results"/aot-server/*.tar.gz
}
