#!/usr/bin/env bash
# Moves a site with Nomad from Consul to this product by docs/reference/consul.md, while a client asks for its names in DNS. Then Nomad
# deploys again, Traefik routes to the tasks, and Vault fails over. Machine 1 has the servers; machines 2 and 3 run the tasks.
set -euo pipefail
if [ $# -ne 2 ]; then echo "usage: consul.sh FOLDER-WITH-OUR-PROGRAMS FOLDER-WITH-CONSUL-NOMAD-VAULT-TRAEFIK" >&2 && exit 2; fi
source "$(dirname "${BASH_SOURCE[0]}")/network.sh"
PATH=$(realpath "$1"):$(realpath "$2"):$PATH
command -v dig python3 curl | wc -l | grep -qx 3 || apt-get install -qq --no-install-recommends bind9-dnsutils python3 curl
isolate "$@"
cd $work
export CHECKPOINT_DISABLE=1 NOMAD_ADDR=http://10.77.0.1:4646
store=http://10.77.0.1:2379

# Runs a program on a machine, with the host name of that machine. "start" does it in the background, and keeps the process id.
on() { ip netns exec "machine-$1" unshare --uts sh -c 'hostname "$0" && exec "$@"' "machine-$1" "${@:2}"; }
declare -A process
start() {
    ip netns exec "machine-$1" unshare --uts sh -c 'hostname "$0" && exec "$@"' "machine-$1" "${@:2}" &>> "$2-$1.log" &
    process[$2-$1]=$!
}
stop() { kill "-${2:-INT}" "${process[$1]}" && wait "${process[$1]}" 2> /dev/null || true; }
prints() { [ "$("${@:2}" | sort | xargs)" = "$1" ] || { "${@:2}"; false; }; }
ask() { dig +short +tries=1 +time=5 @10.77.0.1 -p 8610 "$@"; }
import() { on 1 coordctl --endpoints=$store import consul --from http://127.0.0.1:8500; }

start_nomad() {
    cat > "nomad-$1.hcl" <<END
data_dir = "$work/nomad-$1"
bind_addr = "10.77.0.$1"
disable_update_check = true
consul { address = "127.0.0.1:$2" }
server {
  enabled = $([ "$1" = 1 ] && echo true || echo false)
  bootstrap_expect = 1
}
client {
  enabled = $([ "$1" = 1 ] && echo false || echo true)
  network_interface = "eth0"
  cpu_total_compute = 2000
  options = { "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean", "driver.allowlist" = "raw_exec" }
}
plugin "raw_exec" {
  config { enabled = true }
}
END
    start "$1" nomad agent -config "nomad-$1.hcl"
}

cat > web.hcl <<'END'
variable "release" {}
job "web" {
  group "web" {
    count = 2
    constraint { distinct_hosts = true }
    update { min_healthy_time = "3s" }
    shutdown_delay = "2s"
    network {
      port "http" { static = 8080 }
    }
    service {
      name = "web"
      port = "http"
      tags = ["traefik.enable=true", "traefik.http.routers.web.rule=PathPrefix(`/`)"]
      check {
        type = "tcp"
        interval = "1s"
        timeout = "1s"
      }
      check {
        type = "http"
        path = "/index.html"
        header { X-Probe = ["nomad"] }
        interval = "1s"
        timeout = "1s"
      }
    }
    task "web" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/python3"
        args = ["-m", "http.server", "--directory", "local", "8080"]
      }
      template {
        data = "${var.release}:{{ key \"web/greeting\" }}:{{ with node }}{{ .Node.Node }}{{ end }}\n"
        destination = "local/index.html"
        change_mode = "noop"
      }
    }
  }
}
END

echo "The site runs with Consul."
# Nomad refuses a Consul before 1.8, and conda-forge has 1.7. This copy only reports another version.
mkdir bin && LC_ALL=C sed 's/1\.7\.3/1.8.3/g' "$(command -v consul)" > bin/consul && chmod +x bin/consul
PATH=$work/bin:$PATH
start_consul() { start "$1" consul agent -bind "10.77.0.$1" -data-dir "consul-$1" -hcl disable_update_check=true "${@:2}"; }
start_consul 1 -server -bootstrap
for n in 2 3; do start_consul $n -retry-join 10.77.0.1 -retry-interval 1s; done
for n in 1 2 3; do eventually on $n consul kv put web/greeting hello; done
for n in 1 2 3; do start_nomad $n 8500; done
eventually prints "ready ready" nomad node status -t '{{ range . }}{{ .Status }} {{ end }}'
timeout 300 nomad job run -var release=1 web.hcl > deployment.log || fail "$(cat deployment.log)"

echo "Steps 1 to 4: the agents start, and readers move."
agent=(--consul-listen 127.0.0.1:8510 --dns-listen '*:8610' --dns-domain consul)
start 1 coordinator --name machine-1 --data-dir data --listen-client-urls $store --advertise-client-urls $store \
    --check-networks 10.77.0.0/24 "${agent[@]}"
eventually coordctl --endpoints=$store endpoint health
import
for n in 2 3; do start $n coordination-proxy --coordinators $store --listen= --state-file "proxy-$n.state" "${agent[@]}"; done
start 1 traefik --global.checknewversion=false --global.sendanonymoususage=false --entrypoints.web.address=:80 \
    --providers.consulcatalog.endpoint.address=127.0.0.1:8510 --providers.consulcatalog.exposedbydefault=false \
    --providers.consulcatalog.refreshinterval=1s
through_traefik() { curl -sf http://10.77.0.1 http://10.77.0.1; }
eventually prints "1:hello:machine-2 1:hello:machine-3" through_traefik

names=(web.service.consul web.service.dc1.consul "_web._tcp.consul SRV" {consul,http.nomad}.service.consul machine-{1,2,3}.node.consul)
touch asking answered lost
while [ -e asking ]; do
    for name in "${names[@]}"; do
        if ask $name | grep -q '^[0-9]'; then echo >> answered; else echo "$(date +%T) $name" >> lost; fi
    done
    sleep 0.1
done &
asker=$!

echo "Step 5: one Nomad agent after another moves."
tasks=$(nomad job allocs -t '{{ range . }}{{ .ID }} {{ end }}' web | xargs -n 1 | sort | xargs)
own_services() { on "$1" curl -sf 127.0.0.1:8510/v1/agent/health/service/name/"$2" > /dev/null; }
for n in 2 3 1; do
    stop nomad-$n
    start_nomad $n 8510
    eventually own_services $n "$([ $n = 1 ] && echo nomad || echo web)"
    eventually prints "10.77.0.2 10.77.0.3" ask web.service.consul
    import
done

echo "Step 7: Consul stops."
for n in 2 3; do stop consul-$n; done
import
stop consul-1 KILL
running() { nomad job allocs -t '{{ range . }}{{ if eq .ClientStatus "running" }}{{ println .ID }}{{ end }}{{ end }}' web; }
eventually prints "$tasks" running

echo "Nomad renders a new value, and deploys a new release."
export CONSUL_HTTP_ADDR=127.0.0.1:8510
on 1 consul kv put web/greeting welcome
eventually prints "1:welcome:machine-2 1:welcome:machine-3" through_traefik
timeout 300 nomad job run -var release=2 web.hcl > deployment.log || fail "$(cat deployment.log)"
eventually prints "2:welcome:machine-2 2:welcome:machine-3" through_traefik

echo "One of two checks fails, and a machine is in maintenance."
rename() { for folder in nomad-2/alloc/*/web/local; do [ ! -e "$folder/$1" ] || mv "$folder/$1" "$folder/$2"; done; }
rename index.html hidden
eventually prints 10.77.0.3 ask web.service.consul
rename hidden index.html
eventually prints "10.77.0.2 10.77.0.3" ask web.service.consul
on 3 consul maint -enable
eventually prints "2:welcome:machine-2 2:welcome:machine-2" through_traefik
on 3 consul maint -disable

rm asking && wait $asker
echo "$(wc -l < answered) questions were answered, and $(wc -l < lost) were not."
[ -s answered ] && [ ! -s lost ] || fail "These names were lost: $(cat lost)"

echo "Vault keeps its data and its lock here, and fails over."
for n in 2 3; do
    cat > vault-$n.hcl <<END
disable_mlock = true
api_addr = "http://10.77.0.$n:8200"
storage "consul" { address = "127.0.0.1:8510" }
listener "tcp" {
  address = "10.77.0.$n:8200"
  tls_disable = true
}
END
    start $n vault server -config vault-$n.hcl
done
export VAULT_ADDR=http://10.77.0.2:8200 HOME=$work
eventually curl -sf $VAULT_ADDR/v1/sys/init
vault operator init -key-shares=1 -key-threshold=1 > keys
key=$(awk '/^Unseal Key/ { print $NF }' keys)
VAULT_TOKEN=$(awk '/Root Token/ { print $NF }' keys) && export VAULT_TOKEN
eventually vault operator unseal "$key"
eventually vault secrets enable kv
vault kv put kv/shop password=secret
export VAULT_ADDR=http://10.77.0.3:8200
eventually vault operator unseal "$key"
eventually prints 10.77.0.2 ask active.vault.service.consul
stop vault-2 KILL
eventually prints secret vault kv get -field=password kv/shop
eventually prints 10.77.0.3 ask active.vault.service.consul
echo passed
