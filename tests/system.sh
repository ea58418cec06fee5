#!/usr/bin/env bash
# Runs the tests that need root, Linux, other programs or more time. The last line is `N passed, N failed`.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. tests/runner.sh

case "$*" in
    "") run=run_system_tier ;;
    --landing) run=run_landing_tests ;;
    --long) run=run_long_tier ;;
    *)
        echo "usage: tests/system.sh [--landing | --long]"
        echo "Builds the solution with analyzers, and runs the system tier. --landing runs only its tests in tests/landing.txt, and --long"
        echo "runs the long tier. It needs root, and installs the Debian packages in tests/system-packages.txt if they are missing."
        echo "The results stay in artifacts/test-results."
        [[ $1 == --help || $1 == -h ]] && exit || exit 2
        ;;
esac

# Whatever fails before the tests is one failure, said in the same form.
set -E
trap 'echo "0 passed, 1 failed"' ERR
require_root
start_results "$PWD/artifacts/test-results"
build_tests
built=$SECONDS
publish_server
if [ $# -eq 0 ]; then echo "Building the previous release." && tests/previous-release.sh > /dev/null; fi
trap - ERR

outcome=0 prepared=$SECONDS
"$run" || outcome=1
echo "The build took $built s, the servers $((prepared - built)) s, and the tests $((SECONDS - prepared)) s."
tests/summarize.sh "$outcome" "$results/output.txt"
