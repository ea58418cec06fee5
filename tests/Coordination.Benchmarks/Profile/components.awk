# Adds up samples with stacks, in the shape that "perf script -F comm,ip,sym,dso" prints, by component: one line for each, with
# its share and what of that is its own code, the runtime's and the kernel's. A sample belongs to the innermost frame of a component.
# Another file defines the function component(frame).

function finish() {
    if (depth == 0) return
    total++
    owner = ""
    for (i = 1; i <= depth && owner == ""; i++) owner = component(frames[i])
    if (owner == "") owner = comm ~ /GC/ ? "garbage collection beside the rest" : "thread pool and other"
    kind = "own"
    if (frames[1] ~ /libcoreclr|libclr/) kind = "runtime"
    else if (frames[1] ~ /kernel/) kind = "kernel"
    samples[owner]++
    kinds[owner, kind]++
    depth = 0
}
/^[^ \t]/ { finish(); comm = $0; next }
/^[ \t]+[0-9a-f]/ { sub(/^[ \t]+[0-9a-f]+ /, ""); frames[++depth] = $0; next }
/^$/ { finish() }
END {
    finish()
    if (total == 0) { print "no samples" > "/dev/stderr"; exit 1 }
    for (owner in samples)
        printf "%s\t%.4f\t%.4f\t%.4f\t%.4f\n", owner, samples[owner] / total, kinds[owner, "own"] / total,
            kinds[owner, "runtime"] / total, kinds[owner, "kernel"] / total
}
