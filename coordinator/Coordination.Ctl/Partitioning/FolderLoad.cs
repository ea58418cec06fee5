using System.Text.Unicode;
using Google.Protobuf;

namespace Coordination.Ctl.Partitioning;

/// <summary>
/// Adds up the bytes or the writes of a partition for each folder below a prefix, and chooses the prefixes of new partitions from them. A
/// folder ends at the first slash after the prefix. No chosen prefix separates the keys of a folder.
/// </summary>
/// <param name="parent">The prefix of all folders.</param>
internal sealed class FolderLoad(ByteString parent)
{
    private const int PrefixesMax = 8;
    private const int PrefixBytesMax = 1024;

    private readonly Dictionary<ByteString, long> _folders = [];

    /// <summary>Returns the folder of a key, or the key itself if it is in none; null if it is not below the prefix.</summary>
    public ByteString? FolderOf(ByteString key)
    {
        if (!key.Span.StartsWith(parent.Span))
        {
            return null;
        }

        var slash = key.Span[parent.Length..].IndexOf((byte)'/');
        return slash < 0 ? key : ByteString.CopyFrom(key.Span[..(parent.Length + slash + 1)]);
    }

    public void Add(ByteString key, long amount)
    {
        if (FolderOf(key) is { } folder)
        {
            _folders[folder] = _folders.GetValueOrDefault(folder) + amount;
        }
    }

    /// <summary>Returns the prefixes that bring the partition to a limit, largest first. They can be too few for that.</summary>
    /// <param name="own">The prefix of the partition.</param>
    /// <param name="total">The load of the whole partition.</param>
    /// <param name="limit">The load that a partition should not exceed.</param>
    public List<Share> Choose(ByteString own, long total, long limit)
    {
        List<Share> chosen = [];
        foreach (var share in FindUseful(own, total, groupMax: Math.Min(limit, total / 2)))
        {
            if (total > limit)
            {
                chosen.Add(share);
                total -= share.Amount;
            }
        }

        return chosen;
    }

    /// <summary>Returns a few prefixes that take at least 90% of the load of partition 0; none if that is impossible.</summary>
    /// <param name="total">The load of the whole partition.</param>
    /// <param name="countMax">The greatest number of prefixes.</param>
    public List<Share> ChooseAll(long total, int countMax)
    {
        // A group can exceed an equal share by half.
        List<Share> chosen = [.. FindUseful(ByteString.Empty, total, groupMax: total * 3 / (2 * countMax)).Take(countMax)];
        return chosen.Count > 1 && total - chosen.Sum(static share => share.Amount) <= total / 10 ? chosen : [];
    }

    /// <summary>Groups sorted folders by the beginnings of their names. Only a group of one folder can exceed the maximum.</summary>
    private static IEnumerable<Share> Group(Share[] folders, long amountMax)
    {
        Stack<ArraySegment<Share>> groups = new(folders.Length > 0 ? [folders] : []);
        while (groups.TryPop(out var group))
        {
            var common = group[0].Prefix.Span.CommonPrefixLength(group[^1].Prefix.Span);
            if (common > PrefixBytesMax)
            {
                continue;
            }

            // People must be able to read and type a prefix, so it does not end within a character.
            var share = new Share(ByteString.CopyFrom(group[0].Prefix.Span[..common]), group.Sum(static folder => folder.Amount));
            if (Utf8.IsValid(share.Prefix.Span) && (share.Amount <= amountMax || group.Count == 1))
            {
                yield return share;
                continue;
            }

            // Skip a key that equals the common prefix: no longer prefix matches it.
            var start = group[0].Prefix.Length == common ? 1 : 0;
            for (var end = start + 1; end <= group.Count; end++)
            {
                if (end == group.Count || group[end].Prefix[common] != group[start].Prefix[common])
                {
                    groups.Push(group[start..end]);
                    start = end;
                }
            }
        }
    }

    /// <summary>Returns the groups of folders that can become partitions, largest first.</summary>
    private IEnumerable<Share> FindUseful(ByteString own, long total, long groupMax)
    {
        Share[] folders = [.. _folders.Select(static folder => new Share(folder.Key, folder.Value))];
        Array.Sort(folders, static (left, right) => left.Prefix.Span.SequenceCompareTo(right.Prefix.Span));

        // A partition that takes almost nothing does not help, and one that takes almost everything only moves the problem.
        return Group(folders, groupMax)
            .Where(share => share.Prefix.Length > own.Length && share.Amount > groupMax / 100 && share.Amount <= total * 0.95)
            .OrderByDescending(static share => share.Amount).Take(PrefixesMax);
    }

    /// <summary>The load of the keys with a prefix.</summary>
    internal readonly record struct Share(ByteString Prefix, long Amount);
}
