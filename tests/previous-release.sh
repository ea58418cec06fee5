#!/usr/bin/env bash
# Builds the server of the last commit in docs/reference/releases.md, unless it is built already, and prints its path.
# That release's host for the tests of Orleans is then in the folder silo-host, beside the server's folder.
# Exits with 3 if git's history lacks the commit, as in a shallow clone.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

commit=$(sed -nE 's/^\| `([0-9a-f]{7,})` \|.*/\1/p' docs/reference/releases.md | tail -n 1)
folder=$PWD/artifacts/releases/$commit
if [ ! -d "$folder/server" ]; then
    git cat-file -e "$commit^{commit}" 2> /dev/null || { echo "The commit $commit is missing. Run 'git fetch --unshallow'." >&2; exit 3; }
    mkdir -p "$folder/source"
    git archive "$commit" | tar --extract --directory "$folder/source"

    # The current SDK has new warnings, so they must not fail the build. The programs are self-contained, because they need an older .NET.
    # Build the server last: the host's build would overwrite it without a runtime. Trimming only makes the console smaller.
    rm "$folder/source/global.json"
    for project in tests/Coordination.Orleans.SiloHost coordinator/Coordination.Server; do
        dotnet build "$folder/source/$project" --configuration Release --self-contained --nologo --verbosity quiet \
            --property:PublishTrimmed=false,RunAnalyzers=false,TreatWarningsAsErrors=false \
            --property:ValidateExecutableReferencesMatchSelfContained=false >&2
    done
    rm -rf "$folder/silo-host"
    mv "$folder/source/artifacts/bin/Coordination.Orleans.SiloHost/release" "$folder/silo-host"
    mv "$folder/source/artifacts/bin/Coordination.Server/release" "$folder/server"
    rm -rf "$folder/source"
fi

echo "$folder/server/coordinator"
