# The machines of docs/operations/five-commands.md, in the network of a PageScript.
# Each server gets its own terminal. Like a reader, the script waits for its message before the next command.
repository=$PWD
built() { echo "$repository/artifacts/bin/$1/$build"; }
for project in Coordination.Server Coordination.Ctl Coordination.Proxy; do PATH=$PATH:$(built $project); done
cd "$(mktemp -d)"
export HOME=$PWD XDG_CONFIG_HOME= no_proxy='*' ETCDCTL_DIAL_TIMEOUT=30s ETCDCTL_COMMAND_TIMEOUT=60s
for machine in {1..20}; do ip address add 10.0.0.$machine/32 dev lo; done
ln -s 10.0.0.1.etcd/pki/{join,proxy}-token .
declare -A processes

# start NAME COMMAND... runs a program in the background, with a new NAME.log.
start() {
    if [ -e "$1.log" ]; then mv "$1.log" "$1.$SECONDS.old"; fi
    env "${@:2}" &> "$1.log" &
    processes[$1]=$!
}

stop() {
    local name
    for name; do kill "${processes[$name]}"; done
    for name; do wait "${processes[$name]}" || true; done
}

logs() { expect "grep -m 1 -ci '$2' $1.log" 1; }
fail() { echo "$*" >&2; exit 1; }

# Leads the name store.test to these addresses. Only the script's mount namespace sees this hosts file.
resolve() {
    printf '%s store.test\n' "$@" | cat - <(echo "127.0.0.1 localhost $HOSTNAME") > hosts
    [ hosts -ef /etc/hosts ] || mount --bind hosts /etc/hosts
}

coordinator() {
    start "${1#*=}" "${server:-coordinator}" "$@"
    logs "${1#*=}" 'ready to serve'
    if [ "${1#*=}" = 10.0.0.3 ]; then expect 'cat 10.*.log | grep -c "no longer a learner"' 2; fi
}

coordination-proxy() { start proxy coordination-proxy "$@"; logs proxy 'ready to serve'; }

coordctl() {
    if [ "$1 $2" = 'backup save' ]; then
        backup_command=("$@")
        start backup coordctl "$@"
    else
        env coordctl "$@"
    fi
}
