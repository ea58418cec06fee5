#!/usr/bin/env bash
# Repeats the failures in the output of "dotnet test", since the beginning of a long log is soon lost, and prints `N passed, N failed`.
#   tests/summarize.sh EXIT-CODE OUTPUT...
set -euo pipefail

# A program that crashed or hung has no failed test to show for it, but is a failure. Explicit tests are reported as skipped.
awk -v outcome="$1" '
    /^failed / { left = 20; names = names $0 "\n" }
    /^[^ \t]/ && !/^failed / { left = 0 }
    left > 0 { left--; print substr($0, 1, 300) }
    /^Test run summary/ { in_summary = 1 }
    in_summary && $1 ~ /^(failed|succeeded|skipped):$/ { count[$1] += $2; in_summary = $1 != "skipped:" }
    END {
        failed = count["failed:"] ? count["failed:"] : outcome != 0 || !count["succeeded:"]
        printf "%s%d passed, %d failed%s\n", names, count["succeeded:"], failed, count["skipped:"] ? ", " count["skipped:"] " skipped" : ""
        exit failed > 0
    }' "${@:2}"
