#!/usr/bin/env bash
# Tests the Debian package and three-machines.sh on three new Debian systems with systemd and sshd: installation, an upgrade under load,
# a reboot and the removal.
set -euo pipefail
if [ $# -ne 1 ]; then echo "usage: machines.sh FOLDER-WITH-NATIVE-PROGRAMS" >&2 && exit 2; fi
repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
source "$repository/tests/deployments/network.sh"
programs=$(realpath "$1") packaging=$repository/deploy/packaging system=$repository/artifacts/debian-system

if [ ! -e "$system.complete" ]; then
    apt-get install -qq --no-install-recommends debootstrap systemd-container openssh-client openssl iproute2 binutils
    rm -rf "$system" && mkdir -p "$system"
    debootstrap --variant=minbase --include=systemd,systemd-sysv,dbus,openssh-server bookworm "$system" ${DEBIAN_MIRROR:-} > /dev/null
    touch "$system.complete"
fi

isolate "$@"
cd $work
"$packaging/debian/make.sh" "$programs" 1.0.0-dev.1 .
"$packaging/debian/make.sh" "$programs" 1.0.0 .

mkdir bin
ssh-keygen -q -t ed25519 -N '' -f key
cat > bin/ssh <<END
#!/bin/sh
exec /usr/bin/ssh -i $work/key -o UserKnownHostsFile=$work/hosts -o StrictHostKeyChecking=accept-new -o LogLevel=error "\$@"
END
chmod +x bin/ssh
PATH=$work/bin:$programs:$PATH
machines=(root@10.77.0.{1,2,3})

# Each systemd needs control groups of its own, to keep track of its processes.
groups=()
for tree in /sys/fs/cgroup{,/unified,/systemd}; do
    if [ -e $tree/cgroup.procs ]; then groups+=("$tree/coordination-test"); fi
done

shut_down() {
    kill $(jobs -p) 2> /dev/null || true
    wait
    find "${groups[@]}" -depth -type d -delete
}

trap shut_down EXIT

boot() {
    (
        for group in "${groups[@]}"; do mkdir -p "$group/$1" && echo 0 > "$group/$1/cgroup.procs"; done
        exec systemd-nspawn --quiet --boot --directory "machine-$1" --register=no --keep-unit --link-journal=no --console=passive \
            --network-namespace-path "/run/netns/machine-$1"
    ) &> "machine-$1.log" &
    booted=$!
    eventually ssh "root@10.77.0.$1" true
}

for n in 1 2 3; do
    mkdir "machine-$n" "changes-$n" "overlay-$n"
    mount -t overlay overlay -o "lowerdir=$system,upperdir=changes-$n,workdir=overlay-$n" "machine-$n"
    install -D -m 600 key.pub "machine-$n/root/.ssh/authorized_keys"
    boot $n
done

echo "== A new cluster"
"$packaging/three-machines.sh" coordinator_1.0.0~dev.1_*.deb "${machines[@]}" | tee output
source <(grep export output)
coordctl doctor

echo "== An upgrade under load, with users and a changed setting"
coordctl user add root --no-password && coordctl auth enable
ssh "${machines[0]}" 'echo ETCD_LOG_LEVEL=warn >> /etc/default/coordinator'
before=$(ssh "${machines[0]}" systemctl show --property=MainPID coordinator)
start_writing coordctl
"$packaging/three-machines.sh" coordinator_1.0.0_*.deb "${machines[@]}" > /dev/null
stop_writing coordctl
[ "$before" != "$(ssh "${machines[0]}" systemctl show --property=MainPID coordinator)" ] || fail "The upgrade did not restart the member."
ssh "${machines[0]}" 'grep -q LOG_LEVEL /etc/default/coordinator' || fail "The upgrade replaced the settings."
[ "$(ssh "${machines[0]}" stat --format=%U:%a /var/lib/coordinator/data)" = coordinator:700 ] || fail "Others can read the data."

echo "== A reboot"
kill "$booted" && wait "$booted"
find "${groups[@]/%//3}" -depth -type d -delete
boot 3
eventually coordctl endpoint health

echo "== The removal"
ssh "${machines[2]}" 'dpkg --remove coordinator; ! systemctl is-active coordinator && test -e /etc/default/coordinator'
ssh "${machines[2]}" 'dpkg --purge coordinator; test ! -e /etc/default/coordinator && test -e /var/lib/coordinator/data/identity'
ssh "${machines[2]}" 'find /usr /lib/ /etc/systemd -name "coordinator*"' | (! grep .) || fail "These files are left."
echo passed
