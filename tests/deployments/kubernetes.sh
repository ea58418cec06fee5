#!/usr/bin/env bash
# Tests the manifests with a real API server and its controllers, which store their data in a coordinator. No kubelet runs: the test starts
# the server with the variables, files, user and probes of each pod, and reports its state. Then it upgrades the members under load.
set -euo pipefail
if [ $# -ne 1 ]; then echo "usage: kubernetes.sh FOLDER-WITH-NATIVE-PROGRAMS" >&2 && exit 2; fi
repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
source "$repository/tests/deployments/network.sh"
programs=$(realpath "$1") packaging=$repository/coordinator/packaging
for program in kube-apiserver kube-controller-manager kubectl jq curl openssl; do
    command -v $program > /dev/null || fail "Install $program. conda-forge has Kubernetes as kubernetes-server and kubernetes-client."
done

isolate "$@"
cd $work
cp -r "$packaging" .
mkdir bin && cp "$programs"/{coordinator,coordctl,librocksdb.so} bin
PATH=$work/bin:$PATH
export KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache
for n in 0 1 2; do echo "10.77.0.$((n + 1)) coordinator-$n.coordinator-members.coordination.svc"; done > hosts
mount --bind hosts /etc/hosts

coordinator --data-dir=store &> store.log &
openssl genrsa -out accounts.key 2048
echo secret,admin,admin,system:masters > tokens
kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir=api --bind-address=127.0.0.1 --advertise-address=10.77.0.254 \
    --token-auth-file=tokens --service-account-issuer=test --service-account-key-file=accounts.key \
    --service-account-signing-key-file=accounts.key --service-cluster-ip-range=10.78.0.0/24 &> api.log &
{
    kubectl config set-cluster test --server=https://127.0.0.1:6443 --insecure-skip-tls-verify
    kubectl config set-credentials admin --token=secret
    kubectl config set-context test --cluster=test --user=admin --namespace=coordination
    kubectl config use-context test
} > /dev/null
eventually kubectl get --raw /readyz
kube-controller-manager --kubeconfig=kubeconfig --secure-port=0 --leader-elect=false \
    --controllers=statefulset,serviceaccount,disruption,endpointslice &> controllers.log &
kubectl create -f - <<< '{"apiVersion":"v1","kind":"Node","metadata":{"name":"machine"}}'

echo "== The commands of the manual"
mkdir coordinator && mv packaging coordinator
source <(sed -n '/^## Kubernetes/,/^```$/p' "$repository/docs/deployment.md" | sed '1,/^```sh/d; $d')
export ETCDCTL_CACERT=certificates/ca.pem ETCDCTL_CERT=certificates/root.pem ETCDCTL_KEY=certificates/root.key
ETCDCTL_ENDPOINTS=$(sed 's|.* \(.*\)|https://\1:2379|' hosts | paste -sd ,)
export ETCDCTL_ENDPOINTS

# The variables of a pod, with the references between them resolved.
variables_of() {
    kubectl get configmap "$(jq -r '.spec.containers[0].envFrom[0].configMapRef.name' "$1")" -o json |
        jq -r --slurpfile pod "$1" '
            reduce $pod[0].spec.containers[0].env[] as $next (.data; . as $known | .[$next.name] = (
                if $next.value then $next.value | gsub("\\$\\((?<name>\\w+)\\)"; $known[.name])
                else $pod[0] | getpath($next.valueFrom.fieldRef.fieldPath | split(".")) end))
            | to_entries[] | "\(.key)=\(.value)"'
}

declare -a members
start_pod() {
    eventually kubectl get pod "coordinator-$1"
    kubectl create --raw "/api/v1/namespaces/coordination/pods/coordinator-$1/binding" -f - > /dev/null \
        <<< "{\"metadata\":{\"name\":\"coordinator-$1\"},\"target\":{\"name\":\"machine\"}}"
    kubectl get pod "coordinator-$1" -o json > pod.json
    local user variables
    user=$(jq .spec.securityContext.runAsUser pod.json)
    install -d -o "$user" "volume-$1" tls
    kubectl get secret "$(jq -r '.spec.volumes[] | select(.secret).secret.secretName' pod.json)" -o json |
        jq -r '.data | to_entries[] | "\(.key) \(.value)"' | while read -r file text; do base64 -d <<< "$text" > "tls/$file"; done
    mapfile -t variables < <(variables_of pod.json | sed "s|=/tls/|=$work/tls/|; s|=/data/|=$work/volume-$1/|")
    ip netns exec "machine-$(($1 + 1))" setpriv --reuid="$user" --regid="$user" --clear-groups \
        env -i HOME="$work/volume-$1" "${variables[@]}" bin/coordinator &>> "member-$1.log" &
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

has() { [ "$(kubectl get "$1" -o "jsonpath=$2")" = "$3" ]; }

for n in 0 1 2; do start_pod $n; done
for n in 0 1 2; do await_probes $n; done
coordctl doctor
eventually has poddisruptionbudget/coordinator '{.status.disruptionsAllowed}' 1
eventually has endpointslices '{.items[*].endpoints[*].conditions.ready}' 'true true true true true true'

echo "== An upgrade under load"
eventually has statefulset/coordinator '{.status.availableReplicas}' 3
start_writing coordctl
sed -i 's/newTag: .*/newTag: next/' coordinator/packaging/kubernetes/kustomization.yaml
kubectl apply -k coordinator/packaging/kubernetes > /dev/null
for n in 2 1 0; do
    eventually has pods '{.items[?(@.metadata.deletionTimestamp)].metadata.name}' "coordinator-$n"
    kill "${members[n]}" && wait "${members[n]}" || true
    kubectl delete pod "coordinator-$n" --grace-period=0 --force --wait=false 2> /dev/null
    start_pod $n
    await_probes $n
done
stop_writing coordctl
kubectl rollout status statefulset/coordinator --timeout=2m
! grep -h 'unrecognized\|no effect' member-*.log || fail "The server does not know these settings."
echo passed
