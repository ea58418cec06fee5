using System.Text;
using Coordination.Api.Etcd;
using Coordination.Api.Watching;
using Coordination.Partitioning.Maps;
using Coordination.Protocol.V1;
using Coordination.Replication.Watching;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Api.Administration.Conflicts;

/// <summary>
/// Finds the watches and recent requests of this member's clients that a new partition would break. Those that already span partitions do
/// not count, since nothing changes for them. Thread-safe.
/// </summary>
internal sealed class MemberConflicts(WatchService watches, RecentRequests requests, PartitionMaps maps)
{
    /// <summary>The number of conflicts that a member reports.</summary>
    private const int ConflictsMax = 10;

    /// <summary>Returns the conflicts, and what only the clients of all members together can show.</summary>
    public MemberUse Find(byte[] prefix)
    {
        var map = maps.Current;
        var moving = KeyRange.OfPrefix(prefix);
        var open = watches.FindOpen().Where(each => each.Watch.Range.Intersects(moving)).ToList();
        var recent = requests.All.ToList();
        var conflicts = open.Where(each => IsCut(each.Watch.Range, prefix, map)).Select(static each => Describe(each.Watch, each.Client))
            .Concat(recent.Where(request => IsCut(request, prefix, map)).Select(Describe));
        WatchCreation[] inside = [.. open.Select(static each => each.Watch).Where(watch => IsInside(watch.Range, prefix))];
        return new MemberUse
        {
            Conflicts = { conflicts.Take(ConflictsMax) },
            WatchesInside = inside.Any(static watch => !watch.Range.IsSingleKey),
            WatchesLikeKubernetes = inside.Any(watch => KubernetesKeys.IsWatchOfResource(watch, prefix)),
            ReadsKeyOfFolder = prefix is [.. var folder, (byte)'/']
                && recent.Exists(request => request.Kind == SeenKind.KeyRead && request.Key.AsSpan().SequenceEqual(folder)),
        };
    }

    /// <summary>Returns a key for a message. Clients choose keys, so control characters must not reach a terminal.</summary>
    public static string Quote(ReadOnlySpan<byte> key) =>
        $"'{string.Concat(Encoding.UTF8.GetString(key).Select(static each => char.IsControl(each) ? $"\\x{(int)each:x2}" : $"{each}"))}'";

    private static bool IsCut(SeenRequest request, byte[] prefix, PartitionMap map) => request.Kind switch
    {
        SeenKind.KeyRead => false,
        SeenKind.TxnKeys => request.Key.AsSpan().StartsWith(prefix) != request.Other.AsSpan().StartsWith(prefix)
            && map.OwnerOf(request.Key) == map.OwnerOf(request.Other),
        _ => IsCut(KeyRange.FromRequest(request.Key, request.Other), prefix, map),
    };

    private static bool IsCut(KeyRange range, byte[] prefix, PartitionMap map) =>
        range.Intersects(KeyRange.OfPrefix(prefix)) && !IsInside(range, prefix) && map.Split(range).Count == 1;

    private static bool IsInside(KeyRange range, byte[] prefix) => range.Start.AsSpan().StartsWith(prefix)
        && (KeyRange.OfPrefix(prefix).End is not { } end || (range.End is not null && range.End.AsSpan().SequenceCompareTo(end) <= 0));

    private static PartitionConflict Describe(WatchCreation watch, string client) => new()
    {
        Kind = ConflictKind.Watch,
        Description = $"a watch of {client} on {Describe(watch.Range)} could not resume after its next lost connection",
    };

    private static PartitionConflict Describe(SeenRequest request)
    {
        var range = Describe(KeyRange.FromRequest(request.Key, request.Other));
        return new PartitionConflict
        {
            Kind = ConflictKind.Request,
            Description = request.Kind switch
            {
                SeenKind.RangeAtRevision => $"reading {range} at a revision or in pages would fail",
                SeenKind.Deletion => $"deleting {range} would fail",
                SeenKind.TxnRange => $"a transaction with {range} would fail",
                _ => $"a transaction with both {Quote(request.Key)} and {Quote(request.Other)} would fail",
            },
        };
    }

    private static string Describe(KeyRange range) => range switch
    {
        { End: null, Start: [] or [0] } => "all keys",
        { End: null } => $"the keys from {Quote(range.Start)} on",
        _ when range.End.AsSpan().SequenceEqual(KeyRange.OfPrefix(range.Start).End) => $"the prefix {Quote(range.Start)}",
        _ => $"the keys from {Quote(range.Start)} to {Quote(range.End)}",
    };
}
