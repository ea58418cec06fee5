# The routine events of a cluster, with the commands of the manual.
members=(10.0.0.1 10.0.0.2 10.0.0.3) last_machine=3

# Like a machine that is switched off, a removed address drops packets without a response.
ip link add void type veth peer name void-end
ip link set void-end up
ip link set void arp off up
ip route add 10.0.0.0/24 dev void src 10.0.0.20
export ETCDCTL_DIAL_TIMEOUT=5s
unplug() { local address; for address; do ip address delete "$address/32" dev lo; done; }

# Gives the member with this index an address that was never used.
assign_address() { last_machine=$((last_machine + 1)); members[$1]=10.0.0.$last_machine; }

expect_voters() { expect "coordctl member list | grep -c ', started, .*false$'" "$1"; }
use_members() { resolve "${members[@]}"; coordctl context refresh; }
registration_lease() { coordctl get services/tickets/ --prefix --write-out=fields | grep Lease; }
save_backup() { env coordctl backup save backups --encryption-key-file=backup.key "${backup_command[-1]}" "$@"; }
restart_backups() { stop backup; coordctl "${backup_command[@]}"; }

# run_member INDEX FLAG... starts a member that has data.
directories=("${members[@]/%/.etcd}")
run_member() {
    start "${members[$1]}" "${server:-coordinator}" --address="${members[$1]}" --join=join-token --data-dir="${directories[$1]}" "${@:2}"
}

restart_member() { stop "${members[$1]}"; run_member "$1"; logs "${members[$1]}" 'ready to serve'; }

# add_member INDEX FLAG starts a member at its address for the first time.
add_member() { directories[$1]=${members[$1]}.etcd; coordinator --address="${members[$1]}" "$2"; }

rotate_password() {
    local old=$tickets
    tickets=$(coordctl app rotate tickets)
    if coordctl app retire tickets --idle=1s &> retire.log; then fail 'A credential was retired while it was in use.'; fi
    deploy
    expect 'coordctl app retire tickets --idle=1s &> retire.log' ''
    expect "coordctl get tickets/sold --endpoints='$old' 2>&1 | grep -m 1 -c 'authentication failed'" 1
}

rotate_ca_six_times() {
    for _ in {1..5}; do coordctl ca rotate; done
    deploy
    if coordctl ca rotate &> rotate.log; then fail 'The sixth rotation has ended settings without a warning.'; fi
    logs rotate 'backups.*tickets'

    local suffix
    suffix=$(coordctl ca show --setting)
    tickets=${tickets%#*}$suffix
    backup_command[-1]=${backup_command[-1]%#*}$suffix
    deploy
    restart_backups
    coordctl context refresh
    coordctl ca rotate --force
    deploy
}

move_one_member() {
    local index=$((seed % 3))
    stop "${members[index]}"
    unplug "${members[index]}"
    assign_address $index
    run_member $index
    logs "${members[index]}" 'ready to serve'
    use_members
}

# No write can succeed while all members are down. The visits and the held lock continue.
move_all_members() {
    local index
    end_traffic sales
    stop "${members[@]}"
    unplug "${members[@]}"
    for index in 0 1 2; do assign_address $index; done
    resolve "${members[@]}"
    for index in 0 1 2; do run_member $index --peer-seeds=store.test; done
    for index in 0 1 2; do logs "${members[index]}" 'ready to serve'; done
    use_members
    begin_sales
    deploy
}

replace_all_machines() {
    local index old id
    coordctl token create > new-token
    for index in 0 1 2; do
        old=${members[index]}
        id=$(coordctl member list | grep -F "//$old:" | cut -d , -f 1)
        assign_address $index
        add_member $index --join=new-token
        expect_voters 4
        use_members

        # Members refuse a removal in the first seconds of their connections.
        expect "coordctl member remove $id &> remove.log" ''
        wait "${processes[$old]}"
        unplug "$old"
    done
    deploy
}

# The application and the proxy keep running, and must find the restored cluster. The sales end before the last backup.
lose_all_machines() {
    local index lease
    lease=$(registration_lease)
    end_traffic sales
    stop backup
    save_backup
    end_traffic visits
    unplug "${members[@]}"
    for index in 0 1 2; do
        kill -9 "${processes[${members[index]}]}"
        wait "${processes[${members[index]}]}" || true
        assign_address $index
    done
    rm -r ./*.etcd .config/coordctl

    resolve "${members[@]}"
    coordctl backup restore backups --encryption-key-file=backup.key --address="${members[0]}"
    add_member 0 --init
    for index in 1 2; do add_member $index --join="${directories[0]}/pki/join-token"; done
    expect_voters 3
    use_members
    save_backup --accept-cluster
    coordctl "${backup_command[@]}"

    # The restored registration expires, so the outage lasts until the application has replaced it.
    expect "registration_lease | grep -cvxF '$lease'" 1
    expect 'request -X POST http://127.0.0.1:8080/tickets/hold' ''
    begin_visits
    begin_sales
    deploy
}

upgrade() { restart_member 0; restart_member 1; restart_member 2; }

roll_one_member_back() {
    server=$previous restart_member $((seed % 3))
    expect "coordctl status | grep -c '^Version.*;'" 1
    deploy
    check
    restart_member $((seed % 3))
}

finalize() { coordctl upgrade finalize; }
