#!/usr/bin/env bash
# Makes the pictures of docs/console.md from the screenshots of the tests.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
dotnet run --project tests/Coordination.WebConsole.Tests -c Release "$@" -- -class '*.TrafficTests'
for page in overview service proxy map; do
  cp "artifacts/console/traffic-$page.png" "docs/images/console-$page.png"
done
