# Kubernetes' API server, scheduler and controllers, for the tests in this folder. They store their data in a coordinator.
for program in kube-apiserver kube-controller-manager kube-scheduler kubectl helm jq curl openssl dig haproxy python3; do
    command -v $program > /dev/null || fail "Install $program. conda-forge has kubernetes-server, kubernetes-client and kubernetes-helm."
done

start_api_server() {
    kube-apiserver --etcd-servers=http://127.0.0.1:12379 --cert-dir=api --advertise-address=10.77.0.254 --authorization-mode=RBAC \
        --token-auth-file=tokens --service-account-issuer=https://kubernetes.default.svc --service-account-key-file=accounts.key \
        --service-account-signing-key-file=accounts.key --service-cluster-ip-range=10.78.0.0/24 \
        --feature-gates=PodTopologyLabelsAdmission=true &>> api.log &
    api_server=$!
    eventually kubectl get --raw /readyz
}

# Starts a small cluster: two machines for pods, and a control plane. Each has its own zone.
start_kubernetes() {
    export KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache HOME=$work
    coordinator --data-dir=store --listen-client-urls=http://127.0.0.1:12379 --advertise-client-urls=http://127.0.0.1:12379 &> store.log &
    openssl genrsa -out accounts.key 2048
    echo secret,admin,admin,system:masters > tokens
    {
        kubectl config set-cluster test --server=https://127.0.0.1:6443 --insecure-skip-tls-verify
        kubectl config set-credentials admin --token=secret
        kubectl config set-context test --cluster=test --user=admin --namespace=coordination
        kubectl config use-context test
    } > /dev/null
    start_api_server
    local controllers=statefulset,deployment,replicaset,daemonset,job,serviceaccount,disruption,endpointslice,persistentvolume-binder
    kube-controller-manager --kubeconfig=kubeconfig --secure-port=0 --leader-elect=false --use-service-account-credentials \
        --controllers=$controllers,pvc-protection,garbagecollector,root-ca-cert-publisher --root-ca-file=api/apiserver.crt \
        &> controllers.log &
    kube-scheduler --kubeconfig=kubeconfig --secure-port=0 --leader-elect=false &> scheduler.log &
    for name in worker-1 worker-2 control; do
        jq -n --arg name $name '{ apiVersion: "v1", kind: "Node", metadata: { name: $name,
            labels: { "kubernetes.io/hostname": $name, "topology.kubernetes.io/zone": "zone-of-\($name)" } },
            status: { capacity: { cpu: "8", memory: "16Gi", "ephemeral-storage": "100Gi", pods: "100" } } }' | kubectl create -f -
    done
    kubectl taint node control node-role.kubernetes.io/control-plane:NoSchedule
    kubectl taint nodes --all node.kubernetes.io/not-ready-
}

add_volumes() {
    for number in $(seq "$1"); do
        jq -n --arg name "disk-$number" '{ apiVersion: "v1", kind: "PersistentVolume", metadata: { name: $name },
            spec: { accessModes: ["ReadWriteOnce"], capacity: { storage: "10Gi" }, hostPath: { path: "/\($name)" } } }'
    done | kubectl create -f - > /dev/null
}

has() { [ "$(kubectl get "$1" -o "jsonpath=$2")" = "$3" ]; }

# Runs the first commands below a heading of the manual.
follow() { source <(sed -n "/^$1\$/,/^\`\`\`\$/p" "$repository/docs/operations/kubernetes.md" | sed '1,/^```sh/d; $d'); }
