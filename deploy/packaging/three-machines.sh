#!/usr/bin/env bash
# Sets up a cluster with TLS on three machines, or upgrades it one member at a time.
set -euo pipefail

usage() {
    cat <<'END'
three-machines.sh PACKAGE MACHINE MACHINE MACHINE

PACKAGE is the Debian package. Each MACHINE is [USER@]HOST, as for ssh, with a user who is root or can use sudo without a password.
The members must reach each other at HOST, which is a name or an IPv4 address.

The first run creates the folder ./certificates and the cluster. Later runs install the package on one member after the other and renew
the certificates, and keep the settings.
END
}

fail() {
    echo "error: $1" >&2
    exit 1
}

# Runs a script as root on the machine with a number. Its input is that of the script.
on() { ssh -o BatchMode=yes -o ConnectTimeout=10 "${machines[$1]}" "\$([ \$(id -u) = 0 ] || echo sudo -n) sh -ec $(quoted "$2")"; }

quoted() { echo "'${1//\'/\'\\\'\'}'"; }

settings_of() {
    cat <<END
ETCD_NAME=node-$(($1 + 1))
ETCD_INITIAL_CLUSTER=node-1=https://${hosts[0]}:2380,node-2=https://${hosts[1]}:2380,node-3=https://${hosts[2]}:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=https://${hosts[$1]}:2380
ETCD_ADVERTISE_CLIENT_URLS=https://${hosts[$1]}:2379
ETCD_LISTEN_PEER_URLS=https://0.0.0.0:2380
ETCD_LISTEN_CLIENT_URLS=https://0.0.0.0:2379
ETCD_AUTO_COMPACTION_RETENTION=1h
ETCD_PEER_CERT_ALLOWED_CN="coordinator member"
END
    for port in ETCD ETCD_PEER; do
        printf "${port}_%s\n" CLIENT_CERT_AUTH=true TRUSTED_CA_FILE=$tls/ca.pem CERT_FILE=$tls/member.pem KEY_FILE=$tls/member.key
    done
}

install_on() {
    echo "Installing on ${hosts[$1]} ..."
    on "$1" 'folder=$(mktemp -d); trap "rm -r $folder" EXIT; chmod 755 $folder; cat > $folder/coordinator.deb
        DEBIAN_FRONTEND=noninteractive apt-get install -qq -o Dpkg::Options::=--force-confold $folder/coordinator.deb' \
        < "$package" > /dev/null
    "$here/certificates.sh" certificates "node-$(($1 + 1))" "${hosts[$1]}"
    put "$1" $tls/ca.pem < certificates/ca.pem
    put "$1" $tls/member.key < "certificates/node-$(($1 + 1)).key"
    put "$1" $tls/member.pem < "certificates/node-$(($1 + 1)).pem"
}

put() { on "$1" "mkdir -p $tls; umask 027; cat > $2.new; chgrp coordinator $2.new; mv $2.new $2"; }

# Waits until all members serve. Until then, no other one may be stopped.
await_members() {
    local check="coordctl --endpoints=$endpoints --cacert=$tls/ca.pem --cert=$tls/member.pem --key=$tls/member.key endpoint health"
    on 0 "for attempt in \$(seq 30); do $check > /dev/null 2>&1 && exit; sleep 1; done; $check" < /dev/null ||
        fail "Not all members serve. Ask 'coordctl doctor', or read 'journalctl -u coordinator' on their machines."
}

if [ "${1:-}" = --help ] || [ "${1:-}" = -h ]; then usage && exit; fi
if [ $# -ne 4 ]; then usage >&2 && exit 2; fi
here=$(dirname "${BASH_SOURCE[0]}") tls=/etc/coordinator package=$1 machines=("${@:2}")
hosts=("${machines[@]#*@}")
endpoints=https://${hosts[0]}:2379,https://${hosts[1]}:2379,https://${hosts[2]}:2379
[ -f "$package" ] || fail "There is no file $package. 'deploy/release/make.sh programs' builds the package."
[ "$(printf '%s\n' "${hosts[@]}" | sort -u | wc -l)" -eq 3 ] || fail "The machines must be three different ones."

# Nothing is changed before all machines are known to respond.
started=0
for member in 0 1 2; do
    [[ ${machines[member]} =~ ^([A-Za-z0-9_][A-Za-z0-9._-]*@)?[A-Za-z0-9][A-Za-z0-9.-]*$ ]] ||
        fail "'${machines[member]}' is not [USER@]HOST."
    data=$(on $member 'if [ -e /var/lib/coordinator/data/identity ]; then echo 1; else echo 0; fi' < /dev/null) ||
        fail "Commands cannot be run as root on ${machines[member]}."
    if [ "$data" = 1 ] && ! on $member "cmp -s - $tls/ca.pem" 2> /dev/null < certificates/ca.pem; then
        fail "${hosts[member]} has data, but not the authority in ./certificates. Run this in the folder of the first run."
    fi

    started=$((started + data))
done

case $started in
    0)
        for member in 0 1 2; do
            install_on $member
            settings_of $member | on $member 'cat > /etc/default/coordinator'
        done

        # The members wait for each other.
        for member in 0 1 2; do on $member 'systemctl --quiet --no-block enable --now coordinator' < /dev/null; done
        "$here/certificates.sh" certificates root
        ;;
    3)
        for member in 0 1 2; do
            await_members
            install_on $member
        done
        ;;
    *) fail "Only $started of the machines have data. Replace the other members as docs/operations/members.md says." ;;
esac

await_members
cat <<END
All members serve. To use them from this machine:
  export ETCDCTL_ENDPOINTS=$endpoints
  export ETCDCTL_CACERT=certificates/ca.pem ETCDCTL_CERT=certificates/root.pem ETCDCTL_KEY=certificates/root.key
  coordctl doctor
END
