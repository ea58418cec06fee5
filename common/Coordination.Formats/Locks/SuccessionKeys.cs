using System.Globalization;

namespace Coordination.Formats;

/// <summary>
/// The keys for the priorities and handovers of an election. They are outside of the election's queue, because etcd's clients would treat
/// them as candidates. No key ends with a bare lease id, so earlier releases do not list them as a queue.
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
