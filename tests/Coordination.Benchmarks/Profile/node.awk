# The components of a node, for components.awk.

# The type whose method a frame is in, without what its parameters and type arguments name.
function type_of(frame) {
    sub(/::.*/, "", frame)
    while (sub(/\[[^][]*\]/, "", frame)) { }
    sub(/ *\([^()]*\)$/, "", frame)
    sub(/.* /, "", frame)
    return frame
}
function component(frame) {
    if (frame ~ /librocksdb/) return "storage (RocksDB)"
    frame = type_of(frame)
    if (frame ~ /^Coordination\.StateMachine\./) return "apply (state machine)"
    if (frame ~ /^Coordination\.Storage\.(RocksDb|MetadataRecord|VersionRecord|LeaseRecord)/) return "storage (RocksDB)"
    if (frame ~ /^Coordination\.Storage\./) return "log"
    if (frame ~ /^Coordination\.Raft\./) return "consensus"
    if (frame ~ /^Coordination\.Replication\./) return "queueing (replica's loop)"
    if (frame ~ /^(Google\.Protobuf|Coordination\.Protocol)\./) return "protobuf"
    if (frame ~ /^Coordination\.Server\./) return "gRPC (calls)"
    if (frame ~ /^(Microsoft\.AspNetCore|System\.IO\.Pipelines|System\.Net)\./) return "HTTP/2 and sockets"
    return ""
}
