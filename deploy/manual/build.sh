#!/usr/bin/env bash
# Builds the manual as a searchable site in artifacts/manual/site. A broken link is an error.
# usage: deploy/manual/build.sh [--serve | --no-api]
#   --serve    also serves the site at http://127.0.0.1:8090
#   --no-api   skips the slow step that reads the .NET API from the code
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1

case "$*" in
    "" | --serve | --no-api) ;;
    *) sed -n '2,5s/^# //p' deploy/manual/build.sh >&2 && exit 2 ;;
esac

dotnet tool restore > /dev/null
rm -rf artifacts/manual
if [ "$*" = --no-api ]; then
    mkdir -p artifacts/manual/api
    echo "- name: Built without the API reference" > artifacts/manual/api/toc.yml
else
    dotnet restore --verbosity quiet
    # The compiler checks the comments. The warnings here are only about the lists of the public API, which docfx loads twice.
    dotnet docfx metadata docfx.json --logLevel error
fi

dotnet docfx build docfx.json --logLevel warning --warningsAsErrors --disableGitFeatures
if [ "$*" = --serve ]; then dotnet docfx serve artifacts/manual/site --hostname 127.0.0.1 --port 8090; fi
