using System.Text.RegularExpressions;

namespace Coordination.Recipes;

/// <summary>
/// Maps the names of locks or elections to a bounded set of metric attributes. Names often contain the id of a record, and each attribute
/// value is a series. A name always gets the same group, so that increments and decrements match. Thread-safe.
/// </summary>
/// <param name="hidesIds">Whether words with digits count as ids. Otherwise only the limits apply.</param>
internal sealed partial class NameGroups(bool hidesIds)
{
    /// <summary>The number of different parts after the same beginning. Further ones are probably ids, and become <c>*</c>.</summary>
    public const int SiblingsMax = 50;

    /// <summary>The number of groups and their beginnings. Further names are in <see cref="Overflow"/>.</summary>
    public const int GroupsMax = 250;

    public const string Overflow = "other";

    private const string Wildcard = "*";
    private const int PartsMax = 8;

    private readonly Lock _lock = new();
    private readonly Group _root = new(null);
    private int _count;

    /// <summary>Returns the group of a name, such as <c>order/*/payment</c> for <c>order/4711/payment</c>.</summary>
    public string Classify(string name)
    {
        var parts = (hidesIds ? Id().Replace(name, Wildcard) : name).Split('/');
        lock (_lock)
        {
            var group = _root;
            foreach (var part in parts.Take(PartsMax))
            {
                group = TryDescendLocked(group, part);
                if (group is null)
                {
                    return Overflow;
                }
            }

            return group.Name!;
        }
    }

    /// <summary>Matches from a word with a digit to the next slash or colon, because some words of a GUID have no digit.</summary>
    [GeneratedRegex("(?<![A-Za-z])[A-Za-z]*[0-9][^/:]*")]
    private static partial Regex Id();

    private Group? TryDescendLocked(Group parent, string part)
    {
        part = parent.Children.Count < SiblingsMax || parent.Children.ContainsKey(part) ? part : Wildcard;
        if (!parent.Children.TryGetValue(part, out var child) && _count < GroupsMax)
        {
            parent.Children[part] = child = new Group(parent.Name is null ? part : $"{parent.Name}/{part}");
            _count++;
        }

        return child;
    }

    private sealed class Group(string? name)
    {
        public string? Name => name;

        public Dictionary<string, Group> Children { get; } = new(StringComparer.Ordinal);
    }
}
