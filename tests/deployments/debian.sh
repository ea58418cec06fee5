# New Debian systems with systemd and sshd, in the network of network.sh. Tests read this file with "source", and continue in $work.
source "$repository/tests/deployments/network.sh"
programs=$(realpath "$1") earlier=$(realpath "${2:-$1}") packaging=$repository/deploy/packaging system=$repository/artifacts/debian-system

if [ ! -e "$system.complete" ]; then
    apt-get install -qq --no-install-recommends debootstrap systemd-container openssh-client openssl iproute2 binutils
    rm -rf "$system" && mkdir -p "$system"
    debootstrap --variant=minbase --include=systemd,systemd-sysv,dbus,openssh-server bookworm "$system" ${DEBIAN_MIRROR:-} > /dev/null
    touch "$system.complete"
fi

isolate "$@"
cd $work
"$packaging/debian/make.sh" "$earlier" 1.0.0-dev.1 .
"$packaging/debian/make.sh" "$programs" 1.0.0 .

mkdir bin
ssh-keygen -q -t ed25519 -N '' -f key
cat > bin/ssh <<END
#!/bin/sh
exec /usr/bin/ssh -i $work/key -o UserKnownHostsFile=$work/hosts -o StrictHostKeyChecking=accept-new -o LogLevel=error "\$@"
END
chmod +x bin/ssh
PATH=$work/bin:$programs:$PATH

# Each systemd needs control groups of its own, to keep track of its processes.
groups=()
for tree in /sys/fs/cgroup{,/unified,/systemd}; do
    if [ -e $tree/cgroup.procs ]; then groups+=("$tree/coordination-test"); fi
done

shut_down() {
    kill $(jobs -p) 2> /dev/null || true
    wait
    find "${groups[@]}" -depth -type d -delete
}

trap shut_down EXIT

boot() {
    (
        for group in "${groups[@]}"; do mkdir -p "$group/$1" && echo 0 > "$group/$1/cgroup.procs"; done
        exec systemd-nspawn --quiet --boot --directory "machine-$1" --register=no --keep-unit --link-journal=no --console=passive \
            --network-namespace-path "/run/netns/machine-$1"
    ) &> "machine-$1.log" &
    booted=$!
    eventually ssh "root@10.77.0.$1" true
}

create_machine() {
    mkdir "machine-$1" "changes-$1" "overlay-$1"
    mount -t overlay overlay -o "lowerdir=$system,upperdir=changes-$1,workdir=overlay-$1" "machine-$1"
    install -D -m 600 key.pub "machine-$1/root/.ssh/authorized_keys"
    boot "$1"
}
