#!/usr/bin/env bash
# Makes the Debian packages of the server and of the proxy from self-contained programs. deploy/release/make.sh calls it.
set -euo pipefail
if [ $# -ne 3 ]; then echo "usage: make.sh PROGRAMS-FOLDER VERSION OUTPUT-FOLDER" >&2 && exit 2; fi

here=$(dirname "${BASH_SOURCE[0]}")
programs=$1 output=$3

# To dpkg, a tilde marks a prerelease.
version=${2/-/\~}
architecture=$(readelf --file-header "$programs/coordinator" | grep -q AArch64 && echo arm64 || echo amd64)

roots=$(mktemp -d)
trap 'rm -rf "$roots"' EXIT
umask 022

# Packs the files in $root. The arguments are the name, the folder with the scripts, the description, and the binary files.
pack() {
    local glibc
    glibc=$(readelf --version-info "${@:4}" | grep -oP 'GLIBC_\K[0-9.]+' | sort --version-sort | tail -n 1)
    install -D -m 644 "$here/../../../LICENSE" "$root/usr/share/doc/$1/copyright"
    install -D -t "$root/DEBIAN" "$2"/{postinst,prerm,postrm}
    find "$root/etc" -type f -printf '/etc/%P\n' | sort > "$root/DEBIAN/conffiles"
    cat > "$root/DEBIAN/control" <<END
Package: $1
Version: $version
Architecture: $architecture
Maintainer: ${DEB_MAINTAINER:-The Coordination authors <root@localhost>}
Installed-Size: $(du --summarize --apparent-size --block-size=1K "$root" | cut -f 1)
Depends: libc6 (>= $glibc), libgcc-s1, libstdc++6, libssl3 | libssl3t64, adduser, init-system-helpers
Section: net
Priority: optional
Description: $3
END
    dpkg-deb --root-owner-group -Zgzip --build "$root" "$output/$1_${version}_$architecture.deb" > /dev/null
}

# Copies the licence notices of programs into a package, if the folder of the programs has them.
add_notices() {
    [ -d "$programs/notices" ] || return 0
    for program in "${@:2}"; do install -D -m 644 -t "$root/usr/share/doc/$1/notices" "$programs/notices/$program.txt"; done
}

root=$roots/server
add_notices coordinator coordinator coordctl
install -D -t "$root/usr/lib/coordinator" "$programs"/{coordinator,coordctl}
install -m 644 "$programs/librocksdb.so" "$root/usr/lib/coordinator"
install -d "$root/usr/bin"
ln -s -t "$root/usr/bin" ../lib/coordinator/{coordinator,coordctl}
install -D -m 644 -t "$root/lib/systemd/system" "$here"/../coordinator{,-backup}.service
install -D -m 644 "$here/settings" "$root/etc/default/coordinator"
install -D -m 600 "$here/backup-settings" "$root/etc/default/coordinator-backup"
pack coordinator "$here" "service discovery, locks and elections for etcd's clients
 A replicated key-value store that speaks the protocols of etcd, and its
 command-line tool coordctl." "$programs"/{coordinator,coordctl,librocksdb.so}

[ -e "$programs/coordination-proxy" ] || exit 0
root=$roots/proxy
add_notices coordination-proxy coordination-proxy
install -D -t "$root/usr/lib/coordination-proxy" "$programs/coordination-proxy" "$here/proxy/reload"
install -d "$root/usr/bin"
ln -s -t "$root/usr/bin" ../lib/coordination-proxy/coordination-proxy
install -D -m 644 -t "$root/lib/systemd/system" "$here/../coordination-proxy.service"
install -D -m 600 "$here/proxy/settings" "$root/etc/default/coordination-proxy"
pack coordination-proxy "$here/proxy" "reverse proxy that routes requests to registered services
 Forwards HTTP, gRPC and TCP to the instances in the service registry of a
 coordinator, and answers DNS queries for them." "$programs/coordination-proxy"
