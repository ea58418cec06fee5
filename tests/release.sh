#!/usr/bin/env bash
# The release gate: runs the parts in tests/release/parts.sh, and remembers which of them have passed for the current files.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
state=$PWD/artifacts/release-gate
. tests/runner.sh
. tests/release/parts.sh

usage() {
    cat <<'END'
usage: tests/release.sh [--again] [PART...]
       tests/release.sh --list

Runs every test before a release, or only the named parts and the builds that they need. A part is stopped after 30 minutes.
Parts that have passed for the current files are skipped, so the same command resumes after a failure or Ctrl+C.
It needs root on Debian, git's history and micromamba. Logs stay in artifacts/release-gate.

  --list   shows the parts and their results
  --again  also runs parts that have passed
END
}

# Prints a hash of all files that git does not ignore, with uncommitted changes.
hash_files() {
    git ls-files -z --cached --others --exclude-standard | LC_ALL=C sort -z | { xargs -0 sha256sum 2> /dev/null || true; } | sha256sum
}

result_of() {
    if [ "$(head -n 1 "$state/$1.result" 2> /dev/null)" = "$files" ]; then tail -n 1 "$state/$1.result"; else echo "not run"; fi
}

has_passed() { [[ $(result_of "$1") == passed* ]]; }

# Ends what is left of a stopped part. "timeout" waits only for the part's shell, and test programs can ignore its signal.
end_group() {
    local deadline=$((SECONDS + 30))
    while kill -0 -- "-$1" 2> /dev/null && [ "$SECONDS" -lt "$deadline" ]; do sleep 0.2; done
    kill -KILL -- "-$1" 2> /dev/null || true
}

# Runs a part once, after those that it needs.
declare -A is_tried=()
run_part() {
    local need start status=0 verdict=passed count=
    if has_passed "$1" || [ -n "${is_tried[$1]:-}" ]; then return; fi
    is_tried[$1]=true
    for need in ${needs[$1]}; do
        run_part "$need"
        has_passed "$need" || { echo "$1: not run, because '$need' has not passed." && return; }
    done

    require_root
    echo "$1: ${purposes[$1]}. Its log is ${state#"$PWD"/}/$1.log."
    start=$SECONDS

    # "timeout" gives the part a process group, and passes signals on to all of it.
    timeout --kill-after=30s 30m env --default-signal=INT,QUIT tests/release.sh --part "$1" &> "$state/$1.log" 9>&- &
    trap "kill $!; wait; end_group $!; echo 'Stopped. Run the same command to resume.'; exit 130" INT TERM HUP
    wait $! || status=$?
    trap - INT TERM HUP

    [ "$status" -eq 0 ] || verdict=failed
    [ "$status" -ne 124 ] || { verdict="timed out" && end_group $!; }
    [ "$(hash_files)" = "$files" ] || { echo "error: Files changed while '$1' ran. Start the gate again." >&2 && exit 1; }
    if [ -s "$state/$1/output.txt" ]; then
        tests/summarize.sh "$status" "$state/$1/output.txt" >> "$state/$1.log" || verdict=${verdict/passed/failed}
    fi
    count=$(tail -n 1 "$state/$1.log" | grep -E '^[0-9]+ passed' || true)
    [ "$verdict" = passed ] || tail -n 20 "$state/$1.log"
    printf '%s\n' "$files" "$verdict in $((SECONDS - start)) s${count:+ ($count)}" > "$state/$1.result"
    echo "$1: $(result_of "$1")"
}

if [ "${1:-}" = --part ]; then
    start_results "$state/$2"
    eval "${commands[$2]}"
    exit
fi

chosen=() is_repeated=false is_listed=false
for argument; do
    case $argument in
        --help | -h) usage && exit ;;
        --list) is_listed=true ;;
        --again) is_repeated=true ;;
        *)
            [ -n "${commands[${argument:-?}]:-}" ] || { echo "error: There is no part '$argument'. See --list and --help." >&2 && exit 2; }
            chosen+=("$argument")
            ;;
    esac
done

[ ${#chosen[@]} -gt 0 ] || chosen=("${parts[@]}")
files=$(hash_files)
if $is_listed; then
    for part in "${chosen[@]}"; do printf '%-18s %s: %s\n' "$part" "${purposes[$part]}" "$(result_of "$part")"; done
    exit
fi

mkdir -p "$state"
exec 9< "$state"
flock --nonblock 9 || { echo "error: The gate is already running in this folder. Wait for it, or stop it." >&2 && exit 2; }
if $is_repeated; then for part in "${chosen[@]}"; do rm -f "$state/$part.result"; done; fi
for part in "${chosen[@]}"; do run_part "$part"; done

passed=0
echo
for part in "${chosen[@]}"; do
    printf '%-18s %s\n' "$part" "$(result_of "$part")"
    if has_passed "$part"; then passed=$((passed + 1)); fi
done
echo "Parts: $passed passed, $((${#chosen[@]} - passed)) failed"
[ "$passed" -eq ${#chosen[@]} ]
