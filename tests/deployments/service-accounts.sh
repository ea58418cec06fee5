#!/usr/bin/env bash
# Signs in with the tokens of a real API server. The clients for .NET, Node and Python each hold a lock while their token is replaced, and
# while the member restarts without the API server. Run "npm ci" in sdk/node first, and install python3-aiohttp and python3-protobuf.
set -euo pipefail
if [ $# -ne 1 ]; then echo "usage: service-accounts.sh FOLDER-WITH-PROGRAMS" >&2 && exit 2; fi
repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
source "$repository/tests/deployments/network.sh"
programs=$(realpath "$1")
for program in kube-apiserver kubectl openssl node python3; do
    command -v $program > /dev/null || fail "Install $program. conda-forge has Kubernetes as kubernetes-server and kubernetes-client."
done

isolate "$@"
cd $work
PATH=$programs:$PATH
export HOME=$work COORDINATION_TOKEN_FILE=$work/token

coordinator --data-dir=store &> store.log &
openssl genrsa -out accounts.key 2048
echo secret,admin,admin,system:masters > tokens
kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir=api --bind-address=127.0.0.1 --advertise-address=10.77.0.254 \
    --token-auth-file=tokens --authorization-mode=RBAC --service-account-issuer=https://kubernetes.default.svc \
    --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key --service-cluster-ip-range=10.78.0.0/24 \
    &> api.log &
api=$!
kube() { kubectl --server=https://127.0.0.1:6443 --certificate-authority=api/apiserver.crt --token=secret "$@"; }
eventually kube get --raw /readyz
for name in member tickets stranger; do eventually kube create serviceaccount $name; done
mkdir account
kube create token member > account/token
cp api/apiserver.crt account/ca.crt

start_member() {
    coordinator --address=10.77.0.254 --init --auth-token-ttl=2 --kubernetes-audience=coordination \
        --kubernetes-api=https://127.0.0.1:6443 --kubernetes-account-dir=account &>> member.log &
    member=$!
    eventually coordctl ca show
}

give_token() { kube create token "$@" > token.next && mv token.next token; }

is_refused() {
    ! coordctl --endpoints="$setting" get tickets/a && grep -F "$1" member.log
}

start_member
setting=$(coordctl app add tickets account default/tickets)

echo "== Wrong tokens"
give_token tickets
eventually is_refused "is for another audience"
give_token stranger --audience=coordination
eventually is_refused "needs the grant 'account default/stranger'"

echo "== Three clients take locks"
give_token tickets --audience=coordination
eventually coordctl --endpoints="$setting" put tickets/a 1
export ETCDCTL_ENDPOINTS=$setting
coordctl lock --ttl=10 locks/tickets/dotnet &> dotnet.log &
PYTHONPATH=$repository/sdk/python PYTHONDONTWRITEBYTECODE=1 /usr/bin/python3 -c '
import os, coordination
coordination.Client([os.environ["ETCDCTL_ENDPOINTS"]]).lock("tickets/python").wait_lost(600)
os._exit(1)' &> python.log &
node --input-type=module -e "
import { Client } from '$repository/sdk/node/dist/index.js';
const lock = await new Client({ endpoints: [process.env.ETCDCTL_ENDPOINTS] }).lock('tickets/node');
lock.signal.onabort = () => process.exit(1);
setInterval(() => {}, 1000);" &> node.log &
holders() { coordctl get --prefix --keys-only locks/tickets/ | grep .; }
has_three() { [ "$(holders | wc -l)" -eq 3 ]; }
eventually has_three
before=$(holders)

echo "== Another account's token, and a restart without the API server"
unset ETCDCTL_ENDPOINTS
coordctl app grant tickets account default/stranger
give_token stranger --audience=coordination
coordctl app revoke tickets account default/tickets
kill -KILL $api
kill $member && wait $member || true
start_member
export ETCDCTL_ENDPOINTS=$setting

# A lease that is not renewed shows that the locks have outlived their own leases.
lease=$(coordctl lease grant 40 | cut -d ' ' -f 2)
has_expired() { coordctl lease timetolive "$lease" | grep expired; }
eventually has_expired
[ "$(holders)" = "$before" ] || fail "A lock was lost: $(cat dotnet.log python.log node.log)"
echo passed
