# An application from the template to production: its deployments, its traffic and the checks. The events are in events.sh.
port=5000
export Logging__Console__FormatterName=simple Logging__Console__FormatterOptions__TimestampFormat='HH:mm:ss.f '

request() { curl --silent --show-error --fail --max-time 60 "$@"; }

# Starts a process with the setting in $tickets, and then stops the previous one. Each holds a lock for its whole life.
# This also shows that the proxy still follows the registry.
deploy() {
    port=$((port + 1))
    start tickets-$port --chdir=Tickets ${tickets:+"Coordination__Endpoints=$tickets"} out/Tickets --urls=http://127.0.0.1:$port
    logs tickets-$port 'Registered tickets/'
    request -X POST http://127.0.0.1:$port/hold
    if [ "$1" != first ]; then
        request -X POST http://127.0.0.1:$((port - 1))/write
        stop tickets-$((port - 1))
    fi
    expect 'request http://127.0.0.1:8080/tickets/' 'Hello from tickets.'
}

# begin_traffic NAME METHOD PATH sends requests through the proxy, and repeats none. NAME.txt gets the responses.
begin_traffic() {
    touch "$1.runs" "$1.txt"
    while [ -e "$1.runs" ]; do
        request -X "$2" -w '\n' "http://127.0.0.1:8080/tickets/$3" >> "$1.txt" 2>> failures.log || date "+$1 at %T" >> failures.log
        sleep 0.1
    done &
    processes[$1]=$!
}

begin_visits() { begin_traffic visits GET ''; }
begin_sales() { begin_traffic sales POST sell; }
end_traffic() { rm "$1.runs"; wait "${processes[$1]}"; }

check() {
    local name
    for name in visits sales; do expect "[ \$(wc -l < $name.txt) -gt $(($(wc -l < $name.txt) + 2)) ]" ''; done
    [ ! -s failures.log ] || fail 'Requests have failed.'
    request -X POST http://127.0.0.1:$port/write || fail 'The lock was lost.'
    kill -0 "${processes[backup]}" || fail 'The backup worker has exited.'
    awk '$0 != NR { exit 1 }' sales.txt || fail 'A ticket was skipped or sold twice.'
}

before_cluster() {
    create service Tickets
    sed -i "/^app.MapGet/r $scripts/tickets.cs.txt" Tickets/Program.cs
    compile Tickets
    start_dev_mode
    deploy first
    expect 'request -X POST http://127.0.0.1:8080/tickets/sell' 1
    stop tickets-$port
    stop dev

    # The DNS name of built-in-ca.md. The previous release has none.
    resolve "${members[@]}"
    server=$previous
    if [ -z "$previous" ]; then
        export ETCD_CLUSTER_ADDRESS=store.test COORDINATION_PROXY_COORDINATORS=https://store.test:2379
    fi
}

# on_cluster EVENT...
on_cluster() {
    unset server ETCD_CLUSTER_ADDRESS
    eval "$(proposed_command) --update"
    coordctl context refresh
    deploy first
    begin_visits
    begin_sales
    check
    for event; do
        echo "$(date +%T) $event"
        $event
        check
    done
    end_traffic visits
    end_traffic sales
    [ ! -s failures.log ] || fail 'Requests have failed.'
    echo "$(date +%T) $(wc -l < visits.txt) visits and $(wc -l < sales.txt) sales were served"
}
