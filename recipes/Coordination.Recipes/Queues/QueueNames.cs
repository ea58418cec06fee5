using System.Text.RegularExpressions;

namespace Coordination.Recipes;

/// <summary>Lists the queues below <c>queues/</c> by their keys <c>tail</c>, and skips their messages. Names can contain slashes.</summary>
internal static partial class QueueNames
{
    private const string Tail = "/tail";

    /// <summary>Bounds a call if the prefix has many other keys.</summary>
    private const int ReadsMax = 2000;

    private static readonly KeyRange All = KeyRange.Prefix(ShortNames.Queues);
    private static readonly RangeOptions Page = new() { Read = new ReadOptions { KeysOnly = true }, Limit = 128 };

    /// <summary>Returns short names, and the key for the next call. An empty key stands for the start, and for the end.</summary>
    public static async Task<(List<string> Names, Key Next)> ReadAsync(
        CoordinationNamespace store, Key from, int limit, CancellationToken cancellationToken)
    {
        List<string> names = [];
        from = from.IsEmpty ? All.Start : from;
        for (var reads = 0; reads < ReadsMax && !from.IsEmpty; reads++)
        {
            var page = await store.KeyValues.GetRangeAsync(KeyRange.Between(from, All.End), Page, cancellationToken).ConfigureAwait(false);
            foreach (var key in page.KeyValues.Select(static found => found.Key))
            {
                var path = key.ToString()[ShortNames.Queues.Length..];
                if (path.Length > Tail.Length && path.EndsWith(Tail, StringComparison.Ordinal))
                {
                    if (names.Count == limit)
                    {
                        return (names, key);
                    }

                    names.Add(path[..^Tail.Length]);
                }
            }

            from = page.HasMore ? SkipMessages(page.KeyValues[^1].Key) : default;
        }

        return (names, from);
    }

    /// <summary>Returns the key after a key or, for that of a message, after all numbers in its folder.</summary>
    private static Key SkipMessages(Key key) => MessageNumbers().Match(key.ToString()) is { Success: true } numbers
        ? new Key(key.Bytes[..^numbers.Length]).Append(":")
        : key.Next();

    [GeneratedRegex(@"(?<=/(ready|delayed|claims|attempts|dead|reasons|notes)/)([0-9]{15}/)?([0-9]{3}/)?[0-9]{20}(/[a-z]+)?\z")]
    private static partial Regex MessageNumbers();
}
