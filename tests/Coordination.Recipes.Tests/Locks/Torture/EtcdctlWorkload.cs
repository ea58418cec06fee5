namespace Coordination.Recipes.Tests.Locks.Torture;

/// <summary>Takes the lock with <c>etcdctl</c>, and prints the lines of a <see cref="LockWorkload"/>.</summary>
internal static class EtcdctlWorkload
{
    /// <summary>The script for bash. Its arguments are the name and the endpoints. It ends with its input.</summary>
    public const string Script = """
        export ETCDCTL_API=3 NAME=$1 ETCDCTL_ENDPOINTS=$(IFS=,; echo "${*:2}")
        hold() {
            token=$(etcdctl get "$ETCD_LOCK_KEY" -w fields | sed -n 's/^"CreateRevision" : //p')
            [ -n "$token" ] || return 0
            printf 'H %s\nR %s\n' "$token" "$token"
            case $(printf 'create("%s") = "%s"\n\nput torture/resource "%s"\n\n\n' "$ETCD_LOCK_KEY" "$token" "$token $NAME 0" | etcdctl txn)
            in
                SUCCESS*) echo "W $token" ;;
                FAILURE*) echo "S $token" ;;
            esac
        }
        export -f hold
        until read -r -t 0; do timeout -k 5 60 etcdctl lock --ttl=2 torture/lock -- bash -c hold < /dev/null 2> /dev/null; done
        """;
}
