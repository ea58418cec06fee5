#!/usr/bin/env bash
# Tests the Debian package and three-machines.sh on three new Debian systems with systemd and sshd: installation, an upgrade under load,
# a reboot and the removal. With a second folder, the package before the upgrade has those programs.
set -euo pipefail
if [[ $# != [12] ]]; then echo "usage: machines.sh FOLDER-WITH-PROGRAMS [FOLDER-WITH-EARLIER-PROGRAMS]" >&2 && exit 2; fi
repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
source "$repository/tests/deployments/debian.sh"

machines=(root@10.77.0.{1,2,3})
for n in 1 2 3; do create_machine $n; done

echo "== A new cluster"
"$packaging/three-machines.sh" coordinator_1.0.0~dev.1_*.deb "${machines[@]}" | tee output
source <(grep export output)
coordctl doctor --write-out=json > findings || true
[ "$(grep -o '"problem":"[A-Za-z]*"' findings)" = '"problem":"ClusterHasNoUsers"' ]

echo "== An upgrade under load, with users and a changed setting"
coordctl user add root --no-password && coordctl auth enable
coordctl doctor
ssh "${machines[0]}" 'echo ETCD_LOG_LEVEL=warn >> /etc/default/coordinator'
before=$(ssh "${machines[0]}" systemctl show --property=MainPID coordinator)
start_writing coordctl
"$packaging/three-machines.sh" coordinator_1.0.0_*.deb "${machines[@]}" > /dev/null
stop_writing coordctl
[ "$before" != "$(ssh "${machines[0]}" systemctl show --property=MainPID coordinator)" ] || fail "The upgrade did not restart the member."
ssh "${machines[0]}" 'grep -q LOG_LEVEL /etc/default/coordinator' || fail "The upgrade replaced the settings."
[ "$(ssh "${machines[0]}" stat --format=%U:%a /var/lib/coordinator/data)" = coordinator:700 ] || fail "Others can read the data."
if [ $# -eq 2 ]; then
    for machine in "${machines[@]:1}"; do eventually ssh "$machine" 'journalctl --unit=coordinator | grep "Orleans grains host"'; done
fi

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
