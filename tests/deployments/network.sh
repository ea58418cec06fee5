# A network of three machines, 10.77.0.1 to 10.77.0.3, and checks for the tests in this folder. They read this file with "source".
# Everything runs in namespaces of its own, so it reaches no other machine, and ends with the test.

fail() {
    echo "failed: $1" >&2
    exit 1
}

[ "$(id -u)" -eq 0 ] || fail "This test creates namespaces: run it as root."

# Starts the test again, as the first process in new namespaces.
isolate() {
    if [ $$ -ne 1 ]; then exec unshare --net --mount --pid --fork --kill-child --mount-proc "$0" "$@"; fi
    mount -t tmpfs tmpfs /run
    work=/run/work
    mkdir $work
    ip link set lo up
    ip link add switch up type bridge
    ip address add 10.77.0.254/24 dev switch
    for n in 1 2 3; do
        ip netns add "machine-$n"
        ip link add "port-$n" up master switch type veth peer name eth0 netns "machine-$n"
        ip -n "machine-$n" address add "10.77.0.$n/24" dev eth0
        ip -n "machine-$n" link set eth0 up
        ip -n "machine-$n" link set lo up
    done
}

eventually() {
    for _ in $(seq 240); do
        if "$@" &> $work/attempt; then return; fi
        sleep 0.5
    done
    tail -n 10 $work/*.log >&2
    fail "$*: $(cat $work/attempt)"
}

# Writes new keys through a command until stop_writing, which checks that none is lost.
start_writing() {
    touch $work/writing $work/acknowledged $work/refused
    for ((key = 0; ; key++)); do
        [ -e $work/writing ] || break
        if "$@" put "load/$key" value &> /dev/null; then echo "load/$key" >> $work/acknowledged; else echo >> $work/refused; fi
    done &
    writer=$!
}

stop_writing() {
    rm $work/writing
    wait "$writer"
    "$@" get --prefix --keys-only load/ > $work/stored
    echo "$(wc -l < $work/acknowledged) writes were acknowledged, and $(wc -l < $work/refused) failed."
    [ -s $work/acknowledged ] || fail "No write was acknowledged."
    ! grep -vxFf $work/stored $work/acknowledged || fail "These acknowledged keys are lost."
}

# Starts an HTTP server on port 9000 that responds with "hello", and registers it as the service "web" through a command.
start_instance() {
    printf '%s\n' global 'maxconn 1000' 'frontend web' 'mode http' 'timeout client 10m' 'bind 10.77.0.254:9000' \
        'http-request return status 200 content-type text/plain string hello' > $work/instance.cfg
    haproxy -db -f $work/instance.cfg &> $work/instance.log &
    eventually "$@" put services/web/1 '{"address":"10.77.0.254","port":9000}'
}
