#!/usr/bin/env bash
# Writes the plain manifests in the folder kubernetes from the Helm chart. With --check, it fails if one of them is outdated.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
if [[ $* != "" && $* != --check ]]; then echo "usage: manifests.sh [--check]" >&2 && exit 2; fi

render() {
    echo "# Generated from helm/templates/$1 by manifests.sh."
    helm template coordination helm --show-only "templates/$1" --kube-version=1.30.0 \
        --set kustomize=true,ownCertificates=true,agent.enabled=true,backups.place=s3:// | sed '1d; /^# Source: /d; /^$/d'
}

for file in {services,members,disruption-budget,upgrade-policy,proxy/proxies,agent/agents,backups/workers}.yaml; do
    text=$(render "${file#*/}")
    if [ $# -eq 0 ]; then
        echo "$text" > "kubernetes/$file"
    elif ! diff "kubernetes/$file" - <<< "$text"; then
        echo "error: kubernetes/$file is outdated. Run deploy/packaging/manifests.sh." >&2 && exit 1
    fi
done
