#!/usr/bin/env bash
# Builds everything that a release consists of into one folder.
set -euo pipefail
shopt -s inherit_errexit
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1

usage() {
    cat <<'END'
deploy/release/make.sh [OPTION...] [PART...]

Without a part, it makes all of them, after the release gate (tests/release.sh) has passed for these files.

Parts:
  packages             NuGet packages, .NET tools and templates
  programs             archives and Debian packages for Linux: coordinator with .NET and its Orleans silo, and coordctl and the
                       proxy as Native AOT binaries; needs dpkg-deb, and gcc for each architecture
  aot-server           the Native AOT build of coordinator for Linux, as archives; smaller, but without a silo; needs gcc
  jit-proxy            the JIT build of the proxy for Linux, with .NET in it, as archives; faster under load than the native one
  windows              coordinator, coordctl and the proxy for Windows on x64, with .NET in them, as an archive
  images               container images of the coordinator, coordctl and the proxy, as files for `docker load`
  sbom                 a software bill of materials for each program, in CycloneDX's format

Options:
  --output FOLDER      the default is artifacts/release
  --version VERSION    the default is the commit's tag vVERSION, or else a prerelease of the next version
  --architecture NAME  only x64 or only arm64
  --no-build           packs the last build of the solution; for packages only
  --no-gate            skips the release gate, which needs root and takes hours; not for a release that is published

MSBuild also reads its properties from variables, such as RepositoryUrl and ContainerBaseImage.
END
}

fail() {
    echo "error: $1" >&2
    exit 2
}

find_version() {
    local tag next
    if tag=$(git describe --tags --exact-match --match 'v[0-9]*' 2> /dev/null); then
        [ -z "$(git status --porcelain)" ] || fail "The files differ from the tag $tag. Commit or remove the changes."
        [ "$(grep -m 1 '^## ' CHANGELOG.md)" = "## ${tag#v}" ] || fail "The first section of CHANGELOG.md must be '## ${tag#v}'."
        echo "${tag#v}"
    else
        next=$(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' Directory.Build.props)
        echo "$next-dev.$(git rev-list --count HEAD 2> /dev/null || echo 0)"
    fi
}

# The prefix of the GNU tools for an architecture, as in Debian's packages.
tools_of() { if [ "$1" = x64 ]; then echo x86_64-linux-gnu; else echo aarch64-linux-gnu; fi; }

is_foreign() { [ "$(tools_of "$1")" != "$(uname -m)-linux-gnu" ]; }

archive() {
    tar --create --directory "$work" --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner \
        --mode=go=rX "$1" | gzip --no-name > "$output/$2/$1.tar.gz"
}

make_packages() {
    local projects
    projects=$(grep -lE '<(IsPackable>true|ToolPackageId>)|PublicAPI.Shipped' {common,coordinator,proxy,recipes,sdk}/*/*.csproj |
        sed 's/.*/"&"/' | paste -sd , -)
    echo "{\"solution\":{\"path\":\"$PWD/Coordination.sln\",\"projects\":[$projects]}}" > "$work/packages.slnf"
    dotnet pack "$work/packages.slnf" "${build[@]}" --property:PackageOutputPath="$output/packages"
}

# publish_native PROJECT ARCHITECTURE FOLDER
publish_native() {
    local linker=()
    if is_foreign "$2"; then linker=("-p:CppCompilerAndLinker=$(tools_of "$2")-gcc" "-p:ObjCopyName=$(tools_of "$2")-objcopy"); fi
    dotnet publish "$1" "${build[@]}" --runtime "linux-$2" --property:Native=true "${linker[@]}" --output "$work/$3"
}

make_programs() {
    for architecture in "${architectures[@]}"; do
        local name=coordination-$version-linux-$architecture
        dotnet publish coordinator/Coordination.Server "${build[@]}" --runtime "linux-$architecture" --property:Packaged=true \
            --output "$work/Coordination.Server-$architecture"
        publish_native coordinator/Coordination.Ctl "$architecture" "Coordination.Ctl-$architecture"
        publish_native proxy/Coordination.Proxy "$architecture" "Coordination.Proxy-$architecture"

        mkdir "$work/$name"
        cp LICENSE "$work/Coordination.Server-$architecture"/{coordinator,librocksdb.so} "$work/Coordination.Ctl-$architecture/coordctl" \
            "$work/Coordination.Proxy-$architecture/coordination-proxy" "$work/$name"
        for program in Server:coordinator Ctl:coordctl Proxy:coordination-proxy; do
            install -D -m 644 "$work/Coordination.${program%:*}-$architecture/THIRD-PARTY-NOTICES.txt" \
                "$work/$name/notices/${program#*:}.txt"
        done

        archive "$name" programs
        deploy/packaging/debian/make.sh "$work/$name" "$version" "$output/programs"
    done
}

make_aot_server() {
    for architecture in "${architectures[@]}"; do
        local name=coordinator-aot-$version-linux-$architecture
        publish_native coordinator/Coordination.Server "$architecture" "$name"
        cp LICENSE "$work/$name"
        archive "$name" aot-server
    done
}

make_jit_proxy() {
    for architecture in "${architectures[@]}"; do
        local name=coordination-proxy-jit-$version-linux-$architecture
        dotnet publish proxy/Coordination.Proxy "${build[@]}" --runtime "linux-$architecture" --self-contained \
            --property:PublishSingleFile=false --output "$work/$name"
        cp LICENSE "$work/$name"
        install deploy/packaging/debian/proxy/reload "$work/$name"
        archive "$name" jit-proxy
    done
}

# Native programs for Windows can be compiled only there. Each program is a folder, because Wine 8 cannot start .NET's single files.
make_windows() {
    local name=coordination-$version-win-x64
    make_windows_program coordinator/Coordination.Server "$name/coordinator"
    make_windows_program coordinator/Coordination.Ctl "$name/coordctl"
    make_windows_program proxy/Coordination.Proxy "$name/coordination-proxy"
    cp LICENSE "$work/$name"
    archive "$name" windows
}

make_windows_program() {
    dotnet publish "$1" "${build[@]}" --runtime win-x64 --self-contained --property:PublishSingleFile=false --output "$work/$2"
}

make_images() {
    for architecture in "${architectures[@]}"; do
        make_image coordinator/Coordination.Server coordinator "$architecture"
        make_image coordinator/Coordination.Ctl coordctl "$architecture"
        make_image proxy/Coordination.Proxy coordination-proxy "$architecture"
    done
}

make_image() {
    dotnet publish "$1" "${build[@]}" --runtime "linux-$3" -target:PublishContainer --property:PublishDir="$work/$2-image-$3/" \
        --property:PublishSingleFile=false --property:ContainerArchiveOutputPath="$output/images/$2-$version-linux-$3.tar"
}

# Only --recursive finds the packages of the console, which is a private reference.
make_sbom() {
    for program in coordinator/Coordination.Tool:coordinator coordinator/Coordination.Ctl:coordctl \
        proxy/Coordination.Proxy:coordination-proxy; do
        dotnet tool exec CycloneDX@6.3.1 --yes -- "${program%:*}"/*.csproj --recursive --exclude-dev --output-format Json \
            --set-name "${program#*:}" --set-version "$version" --no-serial-number \
            --output "$output/sbom" --filename "${program#*:}-$version.cdx.json" &> "$work/sbom.log" || fail "$(cat "$work/sbom.log")"
    done
}

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
output=$root/artifacts/release version= is_built=false is_gated=true architectures=(x64 arm64) parts=()
while [ $# -gt 0 ]; do
    case $1 in
        --output) output=${2:?name a folder} && shift ;;
        --version) version=${2:?name a version} && shift ;;
        --architecture)
            [[ ${2:-} =~ ^(x64|arm64)$ ]] || fail "The architecture must be x64 or arm64."
            architectures=("$2") && shift
            ;;
        --no-build) is_built=true ;;
        --no-gate) is_gated=false ;;
        packages | programs | aot-server | jit-proxy | windows | images | sbom) parts+=("$1") is_gated=false ;;
        --help | -h) usage && exit ;;
        *) usage >&2 && exit 2 ;;
    esac
    shift
done

[ ${#parts[@]} -gt 0 ] || parts=(packages programs aot-server jit-proxy windows images sbom)
if $is_built && [ "${parts[*]}" != packages ]; then fail "--no-build works only with the part 'packages'."; fi
for architecture in "${architectures[@]}"; do
    if [[ ${parts[*]} =~ programs|aot ]] && is_foreign "$architecture" && ! command -v "$(tools_of "$architecture")-gcc" > /dev/null; then
        fail "Programs for $architecture need $(tools_of "$architecture")-gcc. Install it, or choose the other --architecture."
    fi
done

if [[ ${parts[*]} == *programs* ]] && ! command -v dpkg-deb > /dev/null; then fail "The Debian packages need dpkg-deb. Install dpkg."; fi
version=${version:-$(cd "$root" && find_version)}
for part in "${parts[@]}"; do
    if compgen -G "$output/$part/*" > /dev/null; then fail "$output/$part is not empty. Remove it, or choose another --output."; fi
done

if $is_gated; then
    "$root/tests/release.sh" || fail "The release gate has not passed. For a build of your own, name its parts, or add --no-gate."
fi

mkdir -p "$output"
output=$(cd "$output" && pwd)
cd "$root"

# The time of all files in packages and archives.
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2> /dev/null || date +%s)}
export SOURCE_DATE_EPOCH

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
build=(--configuration "${Configuration:-Release}" --verbosity quiet)
if $is_built; then
    build+=(--no-build --property:PackageVersion="$version")
else
    # Nothing of an earlier build gets into a release. The folder is in the repository, whose path the compiler leaves out.
    rm -rf artifacts/release-build
    build+=(--artifacts-path "$root/artifacts/release-build" --property:Version="$version")
fi

for part in "${parts[@]}"; do
    mkdir -p "$output/$part"
    "make_${part//-/_}"
done

cp CHANGELOG.md "$output"
cd "$output"
shopt -s nullglob
sha256sum CHANGELOG.md {aot-server,images,jit-proxy,packages,programs,sbom,windows}/* > SHA256SUMS
echo "Release $version is in $output."
