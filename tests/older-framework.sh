#!/usr/bin/env bash
# Runs the tests of the client, the recipes and the integrations on an older release of .NET. The runtime comes from NuGet; the servers
# are the usual ones. Further arguments go to xunit.
#   tests/older-framework.sh net8.0 [-class '*.CacheExpiryTests']
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
framework=${1:?name a framework, such as net8.0}
shift

if [ -z "${COORDINATOR_EXECUTABLE:-}" ]; then
    dotnet build coordinator/Coordination.Server --configuration Release --nologo --verbosity quiet
    export COORDINATOR_EXECUTABLE=$PWD/artifacts/bin/Coordination.Server/release/coordinator
fi

outcome=0
for name in Coordination.{Client,Recipes,Integrations}.Tests; do
    # In a folder of its own, so that the next usual build does not restore and compile these projects again.
    dotnet run --project "tests/$name" --configuration Release --artifacts-path "$PWD/artifacts/$framework" \
        --property:TestFramework="$framework" -- "$@" || outcome=1
done
exit "$outcome"
