using System.Globalization;

namespace Coordination.Formats;

/// <summary>A process in the queue of a lock or an election, as etcd's clients write it: <c>NAME/LEASE</c>.</summary>
/// <param name="Queue">The name of the lock or election.</param>
/// <param name="Position">The number of processes before this one.</param>
/// <param name="Key">The key of the process.</param>
/// <param name="Describing">The key whose value describes the process; null if there is none.</param>
internal sealed record Waiter(string Queue, int Position, StoredKey Key, StoredKey? Describing)
{
    /// <summary>Follows the name of an election in the keys that describe its candidates.</summary>
    public const string Holders = ".holders";

    private readonly Lazy<HolderDocument?> _description = new(
        () => Describing?.Value is [(byte)'{', ..] json ? StoredJson.Find(json, StoredJson.Default.HolderDocument) : null);

    /// <summary>Gets the description. It is read when it is needed, since that takes most of the time for hundreds of waiters.</summary>
    public HolderDocument? Description => _description.Value;

    /// <summary>Gets the priority of a candidate of an election.</summary>
    public int Priority { get; init; }

    /// <summary>Gets a value that indicates whether a handover of the leadership to this candidate was requested.</summary>
    public bool IsSuccessor { get; init; }

    /// <summary>Finds the queues in some keys, each in its order.</summary>
    /// <param name="keys">The keys.</param>
    /// <param name="hasProposals">Whether the values are proposals, so that the descriptions are in keys of their own.</param>
    public static IReadOnlyList<IReadOnlyList<Waiter>> Group(IReadOnlyList<StoredKey> keys, bool hasProposals)
    {
        var all = (hasProposals ? keys : []).ToLookup(static key => key.Name, StringComparer.Ordinal);
        return
        [
            .. keys.Where(IsWaiter).GroupBy(static key => key.Name[..key.Name.LastIndexOf('/')], StringComparer.Ordinal)
                .OrderBy(static queue => queue.Key, StringComparer.Ordinal)
                .Select(queue => (IReadOnlyList<Waiter>)
                [
                    .. queue.OrderBy(static key => key.CreateRevision).Select((key, position) => new Waiter(
                        queue.Key, position, key, hasProposals ? all[$"{queue.Key}{Holders}/{key.Lease:x}"].FirstOrDefault() : key)
                    {
                        Priority = SuccessionKeys.ReadPriority(FindValue(queue.Key + SuccessionKeys.PriorityOf(key.Lease))),
                        IsSuccessor = HandoverDocument.Find(FindValue(queue.Key + SuccessionKeys.Handover))?.IsFor(key.Lease) == true,
                    }),
                ]),
        ];

        byte[]? FindValue(string name) => all[name].FirstOrDefault()?.Value;
    }

    /// <summary>A key is that of a waiter if its last part is the id of its lease.</summary>
    private static bool IsWaiter(StoredKey key) => key.Lease != 0 && key.Name.LastIndexOf('/') is > 0 and var slash
        && long.TryParse(key.Name.AsSpan(slash + 1), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var lease)
        && lease == key.Lease && !key.Name[..slash].EndsWith(Holders, StringComparison.Ordinal);
}
