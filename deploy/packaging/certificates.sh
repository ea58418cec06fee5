#!/usr/bin/env bash
# Issues a certificate for a member or a client, and creates the authority if there is none.
set -euo pipefail

if [ $# -lt 2 ] || [[ ! $2 =~ ^[A-Za-z0-9][A-Za-z0-9._-]*$ ]] || [ "$2" = ca ]; then
    cat >&2 <<'END'
certificates.sh FOLDER NAME HOST...   issues FOLDER/NAME.pem and NAME.key for members with these host names or addresses
certificates.sh FOLDER NAME           issues them for a client, whose user is NAME

NAME consists of letters, digits, dots, dashes and underscores. Certificates are valid for a year; run it again to renew one.
The authority is FOLDER/ca.pem. Its key, ca.key, can issue certificates for all users, so keep it away from the servers.
END
    exit 2
fi

folder=$1 name=$2
shift 2
umask 077
mkdir -p "$folder"
cd "$folder"

# openssl also writes its progress to the error output.
quietly() { local output; output=$("$@" 2>&1) || { echo "$output" >&2 && return 1; }; }

key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes)
if [ ! -e ca.pem ]; then
    # Strict clients, such as Python since 3.13, reject an authority without a key usage.
    quietly openssl req -x509 "${key[@]}" -days 3650 -subj "/CN=coordinator-authority-$(openssl rand -hex 4)" \
        -addext keyUsage=critical,keyCertSign,cRLSign -keyout ca.key -out ca.pem
fi

# Members accept only each other's common name, so that a client cannot act as a member.
subject=$name extensions=extendedKeyUsage=clientAuth
if [ $# -gt 0 ]; then
    subject="coordinator member" extensions=$'extendedKeyUsage=serverAuth,clientAuth\nsubjectAltName=DNS:localhost,IP:127.0.0.1'
    for host; do
        [[ $host =~ ^[A-Za-z0-9*:][A-Za-z0-9.:-]*$ ]] || { echo "error: '$host' is not a host name or an address." >&2 && exit 2; }
        if [[ $host =~ ^[0-9.]+$|: ]]; then extensions+=",IP:$host"; else extensions+=",DNS:$host"; fi
    done
fi

trap 'rm -f "$name".{csr,key.new,pem.new}' EXIT
quietly openssl req "${key[@]}" -subj "/CN=$subject" -keyout "$name.key.new" -out "$name.csr"
quietly openssl x509 -req -in "$name.csr" -CA ca.pem -CAkey ca.key -CAcreateserial -days 365 -extfile <(echo "$extensions") \
    -out "$name.pem.new"
mv "$name.key.new" "$name.key"
mv "$name.pem.new" "$name.pem"
