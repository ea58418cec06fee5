#!/usr/bin/env bash
# Tests the proxy's Debian package on a new Debian system with systemd: installation, an upgrade and reloads under load, invalid settings,
# a crash, a start without the store, a join, and the removal.
set -euo pipefail
if [ $# -ne 1 ]; then echo "usage: proxy.sh FOLDER-WITH-PROGRAMS" >&2 && exit 2; fi
repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
type -P curl dig dnsperf haproxy wrk | [ "$(wc -l)" -eq 5 ] ||
    apt-get install -qq --no-install-recommends curl bind9-dnsutils dnsperf haproxy wrk
source "$repository/tests/deployments/debian.sh"

create_machine 1
remote() { ssh root@10.77.0.1 "$@"; }
unit() { remote systemctl "$@" coordination-proxy; }
main_process() { unit show --value --property=MainPID; }
is_served() { [ "$(curl --silent --noproxy '*' --cacert certificates/ca.pem "$1://10.77.0.1/web/")" = hello ]; }
is_alone() { [ "$(remote 'grep -lx coordination-pr /proc/[0-9]*/comm' | wc -l)" -eq 1 ]; }

coordinator --data-dir=store --listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://10.77.0.254:2379 &> store.log &
store=$!
start_instance coordctl
instance=$(coordctl get --prefix services/web/ --print-value-only)

echo "== The installation"
"$packaging/certificates.sh" certificates site 10.77.0.1 > /dev/null
cp coordination-proxy_*.deb machine-1/root
remote 'dpkg --install coordination-proxy_1.0.0~dev.1_*.deb && ! systemctl is-active coordination-proxy'
for file in site.pem site.key; do
    remote install -D -m 640 -g coordination-proxy /dev/stdin /etc/coordination-proxy/$file < certificates/$file
done
remote sed -i -E "'s/127.0.0.1/10.77.0.254/; s/^#(.*_(LISTEN|TLS_))/\1/; s/10.77.0.254:53/10.77.0.1:53/'" /etc/default/coordination-proxy
remote "echo 'COORDINATION_PROXY_TCP=*:81=web' >> /etc/default/coordination-proxy"
unit enable --now
is_served http && is_served https || fail "The proxy does not serve the ports 80 and 443."
[ "$(dig +short @10.77.0.1 web.service.coordination)" = 10.77.0.254 ] || fail "The proxy does not serve port 53."
[ "$(remote stat --format=%U "/proc/$(main_process)/")" != root ] || fail "The proxy runs as root."

echo "== An upgrade, invalid settings and reloads under load"
echo web.service.coordination A > questions
load=()
start_load() { "${@:2}" > "$1.load" & load+=($!); }
requests=(wrk --threads=1 --duration=20m --timeout=1m)
start_load keep-alive "${requests[@]}" --connections=16 http://10.77.0.1/web/
start_load tls "${requests[@]}" --connections=4 https://10.77.0.1/web/
start_load new-connections "${requests[@]}" --connections=4 --header='Connection: close' http://10.77.0.1/web/
start_load tcp "${requests[@]}" --connections=2 --header='Connection: close' http://10.77.0.1:81/
start_load dns dnsperf -s 10.77.0.1 -d questions -l 1200 -Q 200 -t 60

replaces_process() {
    local before
    before=$(main_process)
    "$@"
    [ "$before" != "$(main_process)" ] || fail "The proxy has the same process after: $*"
}

replaces_process remote 'dpkg --install coordination-proxy_1.0.0_*.deb'
for setting in DRAIN_TIME=soon ADMIN=http://10.77.0.1:22; do
    before=$(main_process)
    remote "echo COORDINATION_PROXY_$setting >> /etc/default/coordination-proxy"
    ! unit reload 2> /dev/null || fail "The reload with $setting succeeded."
    [ "$before" = "$(main_process)" ] || fail "The reload with $setting ended the proxy."
    remote sed -i "'\$d'" /etc/default/coordination-proxy
done
for _ in $(seq "${RELOADS:-5}"); do replaces_process unit reload; done
eventually is_alone
kill -INT "${load[@]}"
wait "${load[@]}"
grep 'requests in\|Queries \(completed\|lost\)' ./*.load
[ "$(grep -l '[1-9][0-9]* requests in\|completed: *[1-9]' ./*.load | wc -l)" -eq 5 ] || fail "A client got no response."
! grep 'Socket errors\|Non-2xx\|Queries lost: *[1-9]' ./*.load || fail "These requests failed."

echo "== The watchdog supervises the new process"
before=$(unit show --property=WatchdogTimestampMonotonic)
has_reported() { [ "$before" != "$(unit show --property=WatchdogTimestampMonotonic)" ]; }
eventually has_reported
[ "$(unit show --value --property=NRestarts)" = 0 ] || fail "systemd has restarted the proxy."

echo "== A crash while the store is unavailable"
kill $store && wait $store
remote kill -KILL "$(main_process)"
eventually is_served http
[ "$(unit show --value --property=NRestarts)" = 1 ] || fail "systemd has not restarted the proxy."
remote journalctl --unit=coordination-proxy --output=cat > journal
! grep 'not our child\|reception only permitted\|is not a setting\|Unhandled' journal || fail "The journal has these warnings."

echo "== The proxy joins a cluster, and restarts without its token"
HOME=$work/home coordinator --init --address=10.77.0.254 --data-dir=secure &> secure.log &
as_root() { HOME=$work/home coordctl "$@"; }
eventually as_root member list
eventually as_root put services/joined/1 "$instance"
as_root token create --proxy | remote install -m 640 -g coordination-proxy /dev/stdin /etc/coordination-proxy/proxy-token
remote sed -i -E "'s/^#(.*_JOIN)/\1/; /_COORDINATORS=/d'" /etc/default/coordination-proxy
serves() { [ "$(curl --silent --noproxy '*' "http://10.77.0.1/$1/")" = hello ]; }
unit restart
eventually serves joined
remote rm /etc/coordination-proxy/proxy-token
replaces_process unit reload
unit restart
as_root put services/later/1 "$instance"
eventually serves later

echo "== The removal"
remote 'dpkg --remove coordination-proxy; ! systemctl is-active coordination-proxy && test -e /etc/default/coordination-proxy'
remote 'dpkg --purge coordination-proxy && rm -r /etc/coordination-proxy'
remote 'find /usr /lib/ /etc /var/lib -name "coordination-proxy*"' | (! grep .) || fail "These files are left."
echo passed
