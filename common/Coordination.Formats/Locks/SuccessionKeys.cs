using System.Globalization;

namespace Coordination.Formats;

/// <summary>
/// The keys that change the order of an election's candidates. They follow the name of the election, and are outside of its queue, where
/// etcd's clients would wait for them. None ends with only a lease id, so earlier releases do not show them as a queue.
/// </summary>
internal static class SuccessionKeys
{
    public const string Prefix = ".succession/";

    /// <summary>The key of a <see cref="HandoverDocument"/>.</summary>
    public const string Handover = Prefix + "handover";

    /// <summary>Returns the key with the priority of a candidate, as a decimal number. It is missing for priority 0.</summary>
    public static string PriorityOf(long lease) => $"{Prefix}priority-{lease:x}";

    public static int ReadPriority(ReadOnlySpan<byte> value) =>
        int.TryParse(value, NumberStyles.Integer, CultureInfo.InvariantCulture, out var priority) ? priority : 0;
}
