#!/usr/bin/env bash
# Tests the manifests with a real API server, scheduler and controllers, which store their data in a coordinator. No kubelet runs: the test
# starts the server with the variables, files, user and probes of each pod, and reports its state. Under load, it upgrades the members,
# replaces one whose volume is lost, and upgrades them while one is down. It also installs and upgrades the proxy.
# It needs Kubernetes 1.34 or later, whose API server can copy the zone of a node to its pods.
set -euo pipefail
if [ $# -ne 1 ]; then echo "usage: kubernetes.sh FOLDER-WITH-PROGRAMS" >&2 && exit 2; fi
repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
source "$repository/tests/deployments/network.sh"
programs=$(realpath "$1") packaging=$repository/deploy/packaging
source "$repository/tests/deployments/control-plane.sh"

isolate "$@"
cd $work
cp -r "$packaging" .
cp -rL "$programs" bin
PATH=$work/bin:$PATH
for n in 0 1 2; do echo "10.77.0.$((n + 1)) coordinator-$n.coordinator-members.coordination.svc"; done > hosts
mount --bind hosts /etc/hosts

start_kubernetes
add_volumes 4

echo "== The commands of the manual"
mkdir deploy && mv packaging deploy
follow '## Plain manifests'
export ETCDCTL_CACERT=certificates/ca.pem ETCDCTL_CERT=certificates/root.pem ETCDCTL_KEY=certificates/root.key
ETCDCTL_ENDPOINTS=$(sed 's|.* \(.*\)|https://\1:2379|' hosts | paste -sd ,)
export ETCDCTL_ENDPOINTS
echo 10.77.0.1 coordinator.coordination.svc >> hosts

# The variables of a pod, with the references between them resolved.
variables_of() {
    for map in $(jq -r '.spec.containers[0].envFrom[].configMapRef.name // empty' "$1"); do
        kubectl get configmap "$map" --ignore-not-found -o json
    done |
        jq -rs --slurpfile pod "$1" '
            reduce $pod[0].spec.containers[0].env[] as $next (map(.data) | add; . as $known | .[$next.name] = (
                if $next.value then $next.value | gsub("\\$\\((?<name>\\w+)\\)"; $known[.name])
                else $pod[0] | getpath($next.valueFrom.fieldRef.fieldPath | split("\u0027") as [$field, $key]
                    | ($field | rtrimstr("[") | split(".")) + [$key // empty]) // "" end))
            | to_entries[] | "\(.key)=\(.value)"'
}

declare -a members
start_pod() {
    eventually has "pod/coordinator-$1" '{.status.conditions[?(@.type=="PodScheduled")].status}' True
    kubectl get pod "coordinator-$1" -o json > pod.json
    local user variables volume tls=$work/tls-$1
    volume=$work/$(kubectl get persistentvolumeclaim "data-coordinator-$1" -o 'jsonpath={.spec.volumeName}')
    user=$(jq .spec.securityContext.runAsUser pod.json)
    install -d -o "$user" "$volume" "$tls"
    kubectl get secret "$(jq -r '.spec.volumes[] | select(.secret).secret.secretName' pod.json)" -o json |
        jq -r '.data | to_entries[] | "\(.key) \(.value)"' | while read -r file text; do base64 -d <<< "$text" > "$tls/$file"; done
    mapfile -t variables < <(variables_of pod.json | sed "s|=/tls/|=$tls/|; s|=/data/|=$volume/|")
    ip netns exec "machine-$(($1 + 1))" setpriv --reuid="$user" --regid="$user" --clear-groups \
        env -i HOME="$volume" "${variables[@]}" bin/coordinator &>> "member-$1.log" &
    members[$1]=$!
}

await_probes() {
    for probe in startupProbe livenessProbe readinessProbe; do
        eventually curl --silent --fail --noproxy '*' "http://10.77.0.$(($1 + 1)):$(jq -r --arg probe $probe '.spec.containers[0]
            | .[$probe].httpGet as $get | "\(.ports[] | select(.name == $get.port).containerPort)\($get.path)"' pod.json)"
    done
    kubectl patch pod "coordinator-$1" --subresource=status > /dev/null --patch "$(jq -n --arg address "10.77.0.$(($1 + 1))" '{ status: {
        phase: "Running", podIP: $address, conditions: [{ type: "Ready", status: "True", lastTransitionTime: now | todate }] } }')"
}

for n in 0 1 2; do start_pod $n; done
for n in 0 1 2; do await_probes $n; done

has_zones_of_nodes() {
    diff <(coordctl members --write-out=json | jq -r '.[] | "\(.member) \(.zone)"' | sort) \
        <(kubectl get pods -o json | jq -r '.items[] | "\(.metadata.name) zone-of-\(.spec.nodeName)"' | sort)
}

# Two of the three members share a zone. The doctor must warn of that and of the missing users, and of nothing else.
is_healthy() {
    [ "$(coordctl doctor --write-out=json | tee /dev/stderr | jq -r '[.findings[].problem] | sort | join(" ")')" \
        = "ClusterHasNoUsers ZoneCannotFail" ]
}

eventually has_zones_of_nodes
eventually is_healthy
eventually has poddisruptionbudget/coordinator '{.status.disruptionsAllowed}' 1
eventually has endpointslices '{.items[*].endpoints[*].conditions.ready}' 'true true true true true true'

upgrade_to() {
    sed -i "s/newTag: .*/newTag: $1/" deploy/packaging/kubernetes/kustomization.yaml
    kubectl apply -k deploy/packaging/kubernetes > /dev/null
}

are_terminating() { has pods '{.items[?(@.metadata.deletionTimestamp)].metadata.name}' "$1"; }

# Waits until Kubernetes ends this pod and no other, and runs its successor.
replace_pod() {
    eventually are_terminating "coordinator-$1"
    kill "${members[$1]}" 2> /dev/null && wait "${members[$1]}" || true
    kubectl delete pod "coordinator-$1" --grace-period=0 --force --wait=false 2> /dev/null
    start_pod "$1"
    await_probes "$1"
}

crash_pod() {
    kill -KILL "${members[$1]}" && wait "${members[$1]}" 2> /dev/null || true
    kubectl patch pod "coordinator-$1" --subresource=status --patch '{"status":{"conditions":[{"type":"Ready","status":"False"}]}}'
    eventually has statefulset/coordinator '{.status.readyReplicas}' 2
}

has_reacted() { ! are_terminating '' || kubectl get events | grep 'The upgrade waits'; }

echo "== An upgrade under load"
eventually has statefulset/coordinator '{.status.availableReplicas}' 3
start_writing coordctl
upgrade_to second
for n in 2 1 0; do replace_pod $n; done
kubectl rollout status statefulset/coordinator --timeout=2m

echo "== A lost volume"
crash_pod 0
revision=$(kubectl get statefulset/coordinator -o 'jsonpath={.status.updateRevision}')
peer=https://coordinator-0.coordinator-members.coordination.svc:2380
eventually coordctl member remove "$(coordctl member list | grep -F $peer | cut -d , -f 1)"
eventually coordctl member add coordinator-0 --peer-urls=$peer
follow '### A lost volume, with your own certificates'
replace_pod 0
has statefulset/coordinator '{.status.updateRevision}' "$revision" || fail "These steps restart the other members."
eventually has_zones_of_nodes
eventually is_healthy

echo "== An upgrade while a member is down"
kubectl delete events --all > /dev/null
crash_pod 0
upgrade_to third
eventually has_reacted
are_terminating '' || fail "The upgrade has taken a second member."
coordctl put majority serves
kubectl delete pod coordinator-0 --wait=false
for n in 0 2 1; do replace_pod $n; done
stop_writing coordctl
kubectl rollout status statefulset/coordinator --timeout=2m
! grep -h 'unrecognized\|no effect' member-*.log || fail "The server does not know these settings."

source "$repository/tests/deployments/kubernetes-proxy.sh"

echo "== All members can be stopped on purpose"
kubectl scale statefulset/coordinator --replicas=0
eventually are_terminating 'coordinator-0 coordinator-1 coordinator-2'
echo passed
