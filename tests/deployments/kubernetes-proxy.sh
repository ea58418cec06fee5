# The part of kubernetes.sh for the proxy. Each pod gets its own network namespace, with the volumes and the user of its manifest.
declare -A proxies=()
pods_of() { kubectl get pods --selector="app.kubernetes.io/name=$1" -o json | jq -r ".items[] | select($2).metadata.name"; }

start_proxy_pod() {
    local address=10.77.0.$((10 + ${#proxies[@]})) link=pod-${#proxies[@]} user variables
    kubectl get pod "$1" -o json > pod.json
    ip netns add "$1"
    ip link add "$link" up master switch type veth peer name eth0 netns "$1"
    ip -n "$1" address add "$address/24" dev eth0
    ip -n "$1" link set eth0 up
    user=$(jq .spec.securityContext.runAsUser pod.json)
    jq -r '.spec as $pod | $pod.containers[0].volumeMounts[] | .name as $name
        | "\(.mountPath) \($pod.volumes[] | select(.name == $name).secret.secretName // "")"' pod.json | while read -r path secret; do
        install -d -o "$user" "$1$path"
        [ -z "$secret" ] || kubectl get secret "$secret" --ignore-not-found -o json | jq -r '.data | to_entries[] | "\(.key) \(.value)"' |
            while read -r file text; do base64 -d <<< "$text" > "$1$path/$file"; done
    done
    mapfile -t variables < <(variables_of pod.json | sed "s|=/|=$work/$1/|")
    ip netns exec "$1" setpriv --reuid="$user" --regid="$user" --clear-groups \
        env -i HOME="$work/$1/data" "${variables[@]}" bin/coordination-proxy &> "$1.log" &
    proxies[$1]=$!
    eventually curl --silent --fail --noproxy '*' "http://$address:$(jq -r '.spec.containers[0]
        | .readinessProbe.httpGet as $get | "\(.ports[] | select(.name == $get.port).containerPort)\($get.path)"' pod.json)"
    kubectl patch pod "$1" --subresource=status > /dev/null --patch "$(jq -n --arg address "$address" '{ status: {
        phase: "Running", podIP: $address, conditions: [{ type: "Ready", status: "True", lastTransitionTime: now | todate }] } }')"
}

# Prints the node, the address and the port of each ready endpoint for a port of a service.
endpoints_of() {
    kubectl get endpointslices --selector="kubernetes.io/service-name=$1" -o json | jq -r --arg name "$2" '.items[]
        | (.ports[]? | select(.name == $name).port) as $port | .endpoints[]? | select(.conditions.ready)
        | "\(.nodeName) \(.addresses[0]) \($port)"'
}

# Requests the instance from each ready endpoint, and prints the nodes of those that respond.
serving_nodes() {
    endpoints_of "$1" "$2" | while read -r node address port; do
        case $2 in
            dns) [ "$(dig +short -p "$port" "@$address" web.service.coordination)" = 10.77.0.254 ] ;;
            dns-tcp) [ "$(dig +short +tcp -p "$port" "@$address" web.service.coordination)" = 10.77.0.254 ] ;;
            *) [ "$(curl --silent --insecure --noproxy '*' "$2://$address:$port/web/")" = hello ] ;;
        esac && echo "$node"
    done
}

both_nodes_serve() { [ "$(serving_nodes "$@" | sort -u | paste -sd ' ')" = 'worker-1 worker-2' ]; }
two_pods_serve() { [ "$(serving_nodes "$@" | wc -l)" -ge 2 ]; }

# Takes the part of the kubelets until a rollout is complete. The further arguments are a check that must pass after each step.
roll_out() {
    local name=${1#*/} pod
    for _ in $(seq 200); do
        for pod in $(pods_of "$name" '.spec.nodeName and .status.phase == "Pending"'); do start_proxy_pod "$pod"; done
        for pod in $(pods_of "$name" .metadata.deletionTimestamp); do
            kill "${proxies[$pod]}"
            wait "${proxies[$pod]}" || fail "$pod did not stop cleanly."
            kubectl delete pod "$pod" --grace-period=0 --force --wait=false &> /dev/null
        done
        "${@:2}" || fail "The rollout of $1 has interrupted the service."
        if [[ $(kubectl rollout status "$1" --watch=false) == *successfully* && -z $(pods_of "$name" .metadata.deletionTimestamp) ]]; then
            return
        fi
        sleep 0.5
    done
    fail "The rollout of $1 does not end."
}

echo "== The proxy as a deployment and as agents"
start_instance coordctl
follow '### Proxies, with your own certificates'
roll_out deployment/coordination-proxy true
roll_out daemonset/coordination-agent true
eventually two_pods_serve coordination-proxy http
for port in http dns dns-tcp; do eventually both_nodes_serve coordination-agent $port; done
eventually has poddisruptionbudget/coordination-proxy '{.status.disruptionsAllowed}' 1

echo "== The deployment gets HTTPS"
deploy/packaging/certificates.sh certificates site shop.example.org > /dev/null
kubectl create secret tls coordination-proxy-tls --cert=certificates/site.pem --key=certificates/site.key
sed -i '/^ *- COORDINATION_PROXY_LISTEN/d; s/# \(- COORDINATION\)/\1/' deploy/packaging/kubernetes/proxy/kustomization.yaml
kubectl apply -k deploy/packaging/kubernetes/proxy > /dev/null
roll_out deployment/coordination-proxy two_pods_serve coordination-proxy http
eventually two_pods_serve coordination-proxy https

echo "== An upgrade of the agents leaves no node without one"
sed -i 's/newTag: .*/newTag: second/' deploy/packaging/kubernetes/agent/kustomization.yaml
kubectl apply -k deploy/packaging/kubernetes/agent > /dev/null
roll_out daemonset/coordination-agent both_nodes_serve coordination-agent http
[ ${#proxies[@]} -eq 8 ] || fail "The upgrades did not replace each pod once."
! grep -h 'no effect\|cannot be written' coordination-*.log || fail "The settings of the proxy are wrong."
