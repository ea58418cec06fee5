#!/usr/bin/env bash
# Shows where a proxy that is under load spends its processor time, by component. It must be published with
# "-p:Native=true -p:StripSymbols=false". Needs perf, and permission to use it.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
process=${1:?"usage: proxy.sh PROCESS_ID [SECONDS]"}
samples=$(mktemp)
trap 'rm -f "$samples" "$samples.old"' EXIT

perf record -q -o "$samples" -F 999 -g -p "$process" -- sleep "${2:-5}" > /dev/null
echo "| Component | Share | in the kernel |"
echo "|---|--:|--:|"
perf script -i "$samples" -F comm,ip,sym,dso | awk -f "$here/proxy.awk" -f "$here/components.awk" | sort -t $'\t' -k 2 -rn |
    awk -F '\t' '{ printf "| %s | %.0f %% | %.0f %% |\n", $1, 100 * $2, 100 * $5 }'
