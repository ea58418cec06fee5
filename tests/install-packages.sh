#!/usr/bin/env bash
# Installs the missing Debian packages of tests/system-packages.txt. A failure is only a warning, because the tests report what they miss.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# Each line of the list has a package, and possibly a command that makes it unnecessary.
missing=()
while read -r package command; do
    if ! command -v "${command:-/}" > /dev/null && ! dpkg-query --show "$package" &> /dev/null; then missing+=("$package"); fi
done < tests/system-packages.txt
[ ${#missing[@]} -gt 0 ] || exit 0

echo "Installing these Debian packages: ${missing[*]}"
mkdir -p artifacts
{ apt-get update && apt-get install --yes --no-install-recommends "${missing[@]}"; } &> artifacts/packages.log ||
    { echo "warning: not all packages could be installed"; tail -n 3 artifacts/packages.log; }
