#!/usr/bin/env bash
# Tests the Helm chart with a real API server, scheduler and controllers, and with pods.py for the kubelet. It follows the manual: the
# installation, an application without a secret, an upgrade and lost volumes under load, a new installation, and a restore.
set -euo pipefail
if [ $# -ne 1 ]; then echo "usage: helm.sh FOLDER-WITH-PROGRAMS" >&2 && exit 2; fi
repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
source "$repository/tests/deployments/network.sh"
source "$repository/tests/deployments/control-plane.sh"
programs=$(realpath "$1")

isolate "$@"
cd $work
mkdir deploy && cp -r "$repository/deploy/packaging" deploy
cp -rL "$programs" bin
PATH=$work/bin:$PATH
deploy/packaging/manifests.sh --check
start_kubernetes
add_volumes 12
python3 "$repository/tests/deployments/pods.py" bin &> pods.log &

# The bucket of the manual is a volume here.
kubectl create namespace coordination
kubectl label namespace coordination pod-security.kubernetes.io/enforce=restricted
jq -n '{ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "backups" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } }' | kubectl create -f -
helm() {
    local arguments=("${@//s3:\/\/BUCKET//backups}")
    command helm "${arguments[@]}" --set 'backups.volumeClaim=backups,backups.args={--changes-every=1s}' > /dev/null
}
upgrade() { helm upgrade coordination deploy/packaging/helm --reuse-values "$@"; }
secret() { kubectl get secret coordinator -o "jsonpath={.data.$1}" | base64 -d; }
are_voters() { [ "$(coordctl member list | grep -c 'started.*false$')" -eq "$1" ]; }
is_rolled_out() { kubectl rollout status "$1" --timeout=4m > /dev/null || eventually false; }
serves() { [ "$(curl --silent --noproxy '*' http://coordination-proxy.coordination.svc/web/)" = hello ]; }
is_backed_up() { coordctl backup export "$(echo volumes/*/"$1")" --encryption-key-file=backup.key "state-$RANDOM.db"; }
sign_in() {
    is_rolled_out statefulset/coordinator
    export ETCDCTL_ENDPOINTS="https://root:$(secret root-password)@coordinator.coordination.svc:2379#ca=$(secret ca)"
    eventually are_voters 3
}

echo "== The installation"
follow '## Install'
sign_in
is_rolled_out deployment/coordination-proxy
start_instance coordctl
eventually serves
eventually is_backed_up prod
openssl s_client -connect coordinator.coordination.svc:2379 < /dev/null > certificate 2>&1 || true
openssl x509 -in certificate -noout -checkhost coordinator.coordination.svc.cluster.local | grep 'does match'

# Two of the three members share a zone.
is_healthy() { [ "$(coordctl doctor -w json | tee /dev/stderr | jq -r '[.findings[].problem] | join(" ")')" = ZoneCannotFail ]; }
eventually is_healthy

echo "== An application needs one grant"
kubectl create serviceaccount tickets
kubectl create token tickets --audience=coordination > token
tickets=$(coordctl app add tickets account coordination/tickets)
as_tickets() { COORDINATION_TOKEN_FILE=token ETCDCTL_ENDPOINTS=$tickets coordctl "$@"; }
as_tickets lock --ttl=30 locks/tickets/held &> lock.log &
holder() { coordctl get --prefix --keys-only locks/tickets/held/ | grep .; }
eventually holder
held=$(holder)
! as_tickets put payments/a 1 2> /dev/null || fail "The application may write foreign keys."

echo "== An upgrade under load"
start_writing coordctl
upgrade --set images.tag=second,members.podAnnotations.team=a,proxy.serviceType=NodePort,proxy.externalTrafficPolicy=Local
is_rolled_out statefulset/coordinator
is_rolled_out deployment/coordination-proxy
kubectl wait jobs --all --for=condition=Complete --timeout=2m

echo "== The first pod loses its volume, after a rotation of the CA"
coordctl ca rotate
before=$(coordctl member list | grep -F coordinator-0)
follow '## A lost volume'
is_replaced() { are_voters 3 && ! coordctl member list | grep -F "$before"; }
eventually is_replaced
is_rolled_out statefulset/coordinator

echo "== Five members"
upgrade --set members.replicas=5
eventually are_voters 5
is_rolled_out statefulset/coordinator
! upgrade --set members.replicas=3 2> /dev/null || fail "An upgrade may stop voters."
! kubectl scale statefulset/coordinator --replicas=3 2> /dev/null || fail "kubectl may stop voters."
members=$(coordctl member list)
for n in 4 3; do
    eventually coordctl member remove "$(grep -F "coordinator-$n" <<< "$members" | cut -d , -f 1)"
done
upgrade --set members.replicas=3,members.shrinkTo=3
! upgrade --set members.replicas=5 2> /dev/null || fail "A confirmation may outlast its use."
eventually has statefulset/coordinator '{.status.replicas}' 3
stop_writing coordctl
[ "$(holder)" = "$held" ] || fail "The application has lost its lock: $(cat lock.log)"

echo "== An empty secret and a lost volume make no second cluster"
password=$(secret root-password)
kubectl patch secret coordinator --type=merge --patch '{"data":null}'
follow '## A lost volume'
eventually grep 'waits for the secret' coordinator-0.log
eventually has secret/coordinator '{.data.ca}' "$(coordctl ca show --setting | sed 's/.*#ca=//' | tr -d '\n' | base64 -w 0)"
kubectl patch secret coordinator --type=merge --patch "$(jq -n --arg token "$(coordctl token create)" --arg password "$password" \
    '{ stringData: { "join-token": $token, "root-password": $password } }')"
is_rolled_out statefulset/coordinator

echo "== A new installation finds the data"
command helm uninstall coordination
eventually has pods '{.items[*].metadata.name}' ''
key=$(cat backup.key)
follow '## Install'
[ "$(cat backup.key)" = "$key" ] || fail "The manual's commands replace the key of the backups."
sign_in
coordctl put last acknowledged
eventually serves
has_last() { rm -f state-*.db && is_backed_up prod && grep acknowledged state-*.db; }
eventually has_last

echo "== The volumes of pods that do not run prevent a second cluster"
command helm uninstall coordination
eventually has pods '{.items[*].metadata.name}' ''
kubectl delete secret/coordinator persistentvolumeclaim/data-coordinator-0
helm install coordination deploy/packaging/helm --set images.registry=registry.example.org,members.replicas=1
eventually grep 'the volume of coordinator-1 may have a cluster' coordinator-0.log

echo "== A restore onto new volumes"
command helm uninstall coordination
eventually has pods '{.items[*].metadata.name}' ''
follow '## Restore'
sign_in
[ "$(coordctl get last --print-value-only)" = acknowledged ] || fail "The restored cluster lacks the last write."
kubectl create token tickets --audience=coordination > token
as_tickets put tickets/a 1 || fail "The restore has locked out the application."
eventually serves
eventually is_backed_up prod-2
! command helm rollback coordination 1 &> /dev/null || fail "A rollback may stop the members."
has statefulset/coordinator '{.spec.replicas}' 3
! grep -h 'unrecognized\|no effect' coordinat*.log || fail "The programs do not know these settings."
echo passed
