using System.Globalization;

namespace Coordination.Orleans;

/// <summary>
/// The ETag of a state. Partitions have their own revisions, so a revision is only compared with that of the same key. The revisions of a
/// key always grow, also when it moves to another partition.
/// </summary>
/// <param name="Revision">The revision of the last write; 0 for a state that does not exist.</param>
/// <param name="Shard">The shard of the key; null for the plain key.</param>
internal readonly record struct StateVersion(long Revision, int? Shard)
{
    /// <summary>Parses an ETag. Returns null if it is not one of this storage.</summary>
    public static StateVersion? Parse(string? etag)
    {
        if (string.IsNullOrEmpty(etag))
        {
            return default(StateVersion);
        }

        var slash = etag.IndexOf('/', StringComparison.Ordinal);
        if (!long.TryParse(etag.AsSpan(slash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var revision))
        {
            return null;
        }

        if (slash < 0)
        {
            return new StateVersion(revision, null);
        }

        return int.TryParse(etag.AsSpan(0, slash), NumberStyles.None, CultureInfo.InvariantCulture, out var shard)
            && shard < StateKeys.ShardsMax ? new StateVersion(revision, shard) : null;
    }

    /// <summary>Returns the ETag: <c>REVISION</c> for a plain key, as in earlier releases, otherwise <c>SHARD/REVISION</c>.</summary>
    public override string ToString() =>
        Shard is { } shard ? FormattableString.Invariant($"{shard}/{Revision}") : Revision.ToString(CultureInfo.InvariantCulture);
}
