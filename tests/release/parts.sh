# The parts of the release gate, in their order. GateTests checks that every test program, explicit test and script is in one.
. tests/release/steps.sh

# part NAME NEEDED-PARTS PURPOSE COMMANDS
parts=()
declare -A needs purposes commands
part() { parts+=("$1") needs[$1]=$2 purposes[$1]=$3 commands[$1]=$4; }

part landing '' 'the landing gate' 'env --unset=JIT_COORDINATOR_EXECUTABLE --unset=results .ci/run'
part build '' 'the solution and the packaged server' 'build_tests; publish_server'
part previous '' 'the build of the previous release' tests/previous-release.sh

# All tiers of an area, with new seeds.
part store build 'consensus, storage, partitions and the API' \
    'run_programs "Partitioning Api Simulation StateMachine Storage Replication Transport Raft Linearizability Snapshots Primitives"'
load=('*.Load')
part server build 'the node' '
    run_programs Programs
    run_programs Server --filter-not-namespace "${load[@]}"'
part server-load build 'the node under ordinary load and under pressure' '
    run_programs Server --filter-namespace "${load[@]}"'
part conformance build 'conformance with etcd' 'run_programs Conformance'
part faults build 'faults of clusters' 'run_programs Faults'
part test-site 'build previous' 'the test site, and its upgrade' 'run_programs Site'

# The processes of the recipes can delay the restart of a server for longer than the leases in the client's tests.
part clients build 'the clients, recipes and integrations' 'run_programs "Client Integrations"; run_programs Recipes'
part proxy build "the proxy, DNS and Consul's API" 'run_programs "Proxy Consul Discovery"'
part orleans build 'silos and providers' 'run_programs "Orleans Silo"'
part tools build 'the console and dev mode' 'run_programs "WebConsole Tool Benchmarks Fixtures Architecture"'
part packages build 'packages and examples' 'run_programs Packages; run_programs Examples'
part older-framework build 'the client libraries on .NET 8' \
    'COORDINATOR_EXECUTABLE=$published/coordinator tests/older-framework.sh net8.0'
part first-start '' "the README's first command in a new copy" tests/first-start.sh
part manual '' 'the site with the API reference' deploy/manual/build.sh

part silo-upgrade 'build previous' 'silos of the previous release' '
    EARLIER_SILO_HOST=$(dirname "$(tests/previous-release.sh)")/../silo-host/Coordination.Orleans.SiloHost explicit Orleans UpgradeTests'
part site-upgrade 'build previous' 'members and clients of the previous release' '
    SITE_EARLIER_SERVER=$(tests/previous-release.sh) SITE_MIXED_CLIENTS=1 SITE_PATIENCE=180 SITE_STEPS=2 explicit Site LongRunTests'
part rollback 'build previous' 'an upgrade, its rollback and its finalization' 'explicit Ctl RollbackTests'
part journey 'build previous' 'an application from the template through routine events' 'explicit Examples JourneyTests'
part simulator build 'new seeds for each kind of world' '
    simulate
    for world in "" --witness --sites; do simulate --replicas core $world; done
    for world in witness sites partial-failures fault-pairs failed-allocations; do simulate "--$world"; done'
part mutants-1 '' 'the first half of the planted bugs of the store' 'tests/mutants/run.sh --only "$(seq -w -s , 1 42)"'
part mutants-2 '' 'the second half' 'tests/mutants/run.sh --only "$(seq -s , 43 84)"'
part mutants-3 '' 'the planted bugs of sessions and locks' 'tests/mutants/run.sh --no-control --only "$(seq -s , 85 92)"'
part mutants-4 '' 'the planted bugs of health, space and membership' 'tests/mutants/run.sh --no-control --only "$(seq -s , 93 199)"'
part fault-pairs build '10,000 membership changes with two faults each' 'simulate --fault-pairs --max-seconds 3600 --seeds 1..10000'
part long-faults build 'random faults, membership changes and memory limits' \
    'FAULT_ROUNDS=30 MEMORY_RUNS=3 explicit Faults LongRunTests MemberChangeTests MemoryEndTests'

# With OpenSSL's default key exchange, as in the sizing table. A thousand clients with P-384 need more than two cores.
part ordinary-load build 'a cluster of the documented size, with a member down and disk pauses' \
    'OPENSSL_CONF=/dev/null explicit Server SiteLoadTests'
part long-locks build 'locks under faults' 'explicit Recipes LockTortureTests'
part lock-upgrade 'build previous' 'locks of old and new clients and etcdctl, also through HAProxy, during an upgrade' \
    'explicit Recipes UpgradeTortureTests UpgradeContractTests'
part node-speed build 'the Node client under load, and against redlock' 'explicit Recipes PlacementTests RedlockTrial'
part long-sessions build '10,000 seeds of the session and of the lock protocol' \
    'hang_limit=28m SESSION_SEEDS=10000 LOCK_SEEDS=10000 run_program Api --filter-class "*.SessionSimulationTests" "*.LockSimulationTests"'
part long-watches build 'watches under faults' 'explicit Client WatchRunTests'
part long-proxy build 'access rules, handovers and rollouts' 'explicit Proxy AccessPropertyTests HandoverTests RolloutJudgeTests'
part certificates build 'renewals by ACME' 'explicit Proxy CaddyTests RenewalTrialTests UnknownNameTests'
part sites build 'random steps of two test sites, and the loss of a site' '
    SITE_SEEDS=2 explicit Site LongRunTests
    explicit Site FarSiteTrial
    SITE_CUTS=2 explicit Faults NearSiteTrial'
part soak build 'leaks under a steady load' 'SITE_SOAK_MINUTES=24 explicit Site SoakTests'
part shows build 'the long examples' 'explicit Examples LedgerTests OrleansClusterTests'
part peers build 'Patroni, PostgreSQL, Prometheus, oauth2-proxy and Consul' '
    use_debian postgresql
    use_conda consul=1.7.3 oauth2-proxy=7.15.1 prometheus=2.34.0
    explicit Consul PatroniTests PrometheusTests
    explicit Client LockSampleTests
    explicit Proxy OAuth2ProxyTests
    offline explicit Consul ComparisonTests'

# What a release ships.
part programs '' 'the archives for Linux' make_programs
recovery=('*.Backups*' '*.Doctor*')
part recovery 'build programs' 'backups, restores and the doctor' '
    COORDCTL_EXECUTABLE=$shipped/coordctl run_programs Ctl --filter-namespace "${recovery[@]}"'
part coordctl 'build programs' 'the other commands' '
    COORDCTL_EXECUTABLE=$shipped/coordctl run_programs Ctl --filter-not-namespace "${recovery[@]}"'
part native 'build programs' 'the landing tests with the Native AOT binaries' '
    export COORDINATOR_EXECUTABLE=$native/coordinator COORDCTL_EXECUTABLE=$native/coordctl PROXY_EXECUTABLE=$native/coordination-proxy
    run_landing_tests'
part debian programs 'the Debian packages, and an upgrade from the Native AOT server' '
    tests/deployments/machines.sh "$shipped" "$native"
    tests/deployments/proxy.sh "$shipped"'
part helm programs 'the Helm chart' 'use_kubernetes; tests/deployments/helm.sh "$shipped"'
part kubernetes programs 'the manifests and service accounts' '
    use_kubernetes
    env --chdir=sdk/node npm ci --no-audit --no-fund
    tests/deployments/kubernetes.sh "$shipped"
    tests/deployments/service-accounts.sh "$shipped"'
part nomad programs 'a site that moves from Consul' '
    use_conda consul=1.7.3 nomad=1.11.3 traefik=3.7.1 vault=2.0.1
    tests/deployments/consul.sh "$shipped" "$results/conda/bin"'
part windows '' 'the programs under Wine' '
    use_debian wine wine64 curl
    deploy/release/make.sh --output "$results" windows
    tests/deployments/windows.sh "$results"/windows/*.tar.gz'
part arm '' 'the programs under qemu' 'use_debian qemu-user etcd-client curl bind9-dnsutils; tests/deployments/arm.sh'
