# Runs the examples as applications, with the commands of examples/README.md.
proxy=http://127.0.0.1:8080

run_integrations() { env ${1:+"Coordination__Endpoints=$1"} "$(built Integrations)/Integrations" &> integrations.log; }

before_cluster() {
    start_dev_mode
    run_integrations
    stop dev

    # For three-languages, each member serves DNS at its own address, and runs checks.
    printf '#!/bin/sh\nexec coordinator "$@" --dns-listen="${1#*=}:53" --check-networks=127.0.0.0/8\n' > member
    chmod +x member
    server=./member
}

on_cluster() {
    eval "$(grep -E '^\w+=\$\(coordctl app add' "$repository/examples/README.md")"
    for example in integrations programs tickets ledger shop frameworks three_languages; do
        echo "$(date +%T) $example"
        try_$example
    done
    echo served
}

try_integrations() {
    echo '{ "Greeting": "Welcome" }' > site.json
    coordctl config site --publish site.json
    run_integrations "$site"
    expect 'cat integrations.log' "$(printf '%s\n' 'Configuration, by service discovery: Welcome' 'Data Protection: secret' \
        'Distributed cache: tea' 'Output cache: page' 'Rate limit: OK, then TooManyRequests' 'SignalR: sent' 'Topic: open' \
        'DistributedLock: acquired' 'Orleans: visit 1')"

    # The grants that dev mode has proposed are enough, too.
    coordctl app remove site
    proposed_command
    site=$(eval "$(proposed_command)")
    run_integrations "$site"
    logs integrations 'Orleans: visit 2'
    expect 'wc -l < integrations.log' 9
}

try_programs() {
    local name names=(ServiceDiscovery FencedLock WorkQueue LiveConfiguration LeaderElection)
    for name in "${names[@]}"; do "$(built $name)/$name" "$examples" &> $name.log; done
    logs ServiceDiscovery 'orders-1 was removed'
    logs FencedLock 'The file contains: Ben was here'
}

try_tickets() {
    start tickets Coordination__Endpoints="$tickets" "$(built Tickets)/Tickets" --Instance:Id=a --urls=http://127.0.0.1:5001
    expect "curl -s -X POST $proxy/tickets/sell" 'Ticket 1 from a'
    expect 'coordctl get tickets/manager --print-value-only' a
    stop tickets
}

try_ledger() {
    start ledger Coordination__Endpoints="$examples" "$(built Ledger)/Ledger" --Instance:Id=dotnet --urls=http://127.0.0.1:5011
    expect "curl -s -X POST $proxy/ledger/1" 'Entry 1 from dotnet'
    start python HOME="$PWD/python" ETCDCTL_ENDPOINTS="$examples" coordctl run --service ledger --leader ledger --address 127.0.0.1 \
        --port 5012 -- python3 "$repository/examples/Ledger/ledger.py" python 5012
    stop ledger
    expect "curl -s -X POST $proxy/ledger/2" 'Entry 2 from python'
    stop python
}

try_shop() {
    local name
    for name in Catalogue Orders Shipping; do
        start $name ConnectionStrings__coordination="$shop" "$(built Shop.$name)/Shop.$name" --urls=http://127.0.0.1:0 \
            --SalesReport:Schedule=00:00:01
        logs $name "Registered $name/"
    done
    expect "curl -fs -X PUT '$proxy/orders/1?product=tea' > order.json" ''
    expect "curl -s $proxy/shipping/1 | cut -d , -f 1" '"tea for 4.50'
    expect "curl -fs -w '\n' $proxy/catalogue/ $proxy/catalogue/ | uniq -d | grep -c asOf" 1
    logs Shipping 'Reported 1 sales'
    logs Shipping 'orders wait for shipping'
    echo '{ "Prices": { "tea": 5 } }' > prices.json
    coordctl config shop --publish prices.json
    expect "curl -s $proxy/catalogue/tea" 5
    stop Catalogue Orders Shipping
    if grep -i 'permission' {Catalogue,Orders,Shipping}.log; then fail 'The shop lacks a grant.'; fi
}

try_frameworks() {
    local program port=8090
    for program in 'node express-app.mjs' "$python fastapi_app.py" "$python -m gunicorn -c python:gunicorn_app gunicorn_app:app"; do
        port=$((port + 1))
        start payments --chdir="$frameworks" PORT=$port COORDINATION_ENDPOINTS="$payments" $program
        expect "curl -s $proxy/payments/peer | tr -d ' '" "{\"port\":$port}"
        expect "curl -s -X POST $proxy/payments/pay/1 | grep -c token" 1
        logs payments 'Settling payments'
        stop payments
    done
}

try_three_languages() {
    local folder=$repository/examples/three-languages service
    echo 'nameserver 10.0.0.1' > resolv.conf
    mount --bind resolv.conf /etc/resolv.conf
    coordctl ca show > ca.pem
    start prices python3 "$folder/prices.py" 127.0.0.2 8081
    start stock node "$folder/stock.js" 127.0.0.2 8082
    for service in prices:8081 stock:8082; do
        curl -sS --fail-with-body --cacert ca.pem -X PUT "${languages%%,*}/v1/services/${service%:*}/instances/a" -d '{
            "address": "127.0.0.2", "port": '${service#*:}', "permanent": true, "status": "critical",
            "metadata": { "check": "http:/health", "check.interval": "1s" } }' > registration.log
    done
    expect "'$folder/orders.sh' 1" $'order 1: tea for 8, 5 in stock\neverything in stock is worth 60'
}
