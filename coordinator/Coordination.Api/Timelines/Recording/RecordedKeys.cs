using System.Globalization;

namespace Coordination.Api.Timelines.Recording;

/// <summary>Recognizes the keys that concern timelines (docs/reference/registry-layout.md), without allocating.</summary>
internal static class RecordedKeys
{
    /// <summary>Longer values are not read, so that they cannot use much memory or time.</summary>
    public const int ValueBytesMax = 64 << 10;

    public static ReadOnlySpan<byte> Services => "services/"u8;

    public static ReadOnlySpan<byte> Rollouts => "services-rollouts/"u8;

    /// <summary>Gets what follows the name of an election in the key of a handover.</summary>
    public static ReadOnlySpan<byte> Handover => ".succession/handover"u8;

    /// <summary>Gets what follows the name of an election in the queue of descriptions.</summary>
    public static ReadOnlySpan<byte> Holders => ".holders"u8;

    public static bool Contains(ReadOnlySpan<byte> key, long lease) => key.Length <= TimelineNames.BytesMax
        && (IsOfService(key) || (lease != 0 && (!FindQueue(key, lease).IsEmpty || key.EndsWith(Handover))));

    public static bool IsOfService(ReadOnlySpan<byte> key) => key.StartsWith(Services) || key.StartsWith(Rollouts);

    /// <summary>Returns NAME for a key <c>NAME/LEASE</c> with that lease; otherwise nothing.</summary>
    public static ReadOnlySpan<byte> FindQueue(ReadOnlySpan<byte> key, long lease) => lease != 0
        && key.LastIndexOf((byte)'/') is > 0 and var slash
        && long.TryParse(key[(slash + 1)..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var named) && named == lease
            ? key[..slash]
            : default;

    /// <summary>Returns NAME for the queues <c>NAME/read</c> and <c>NAME/write</c>, and otherwise the queue.</summary>
    public static ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> queue, out bool isReader)
    {
        var name = queue.EndsWith("/read"u8) || queue.EndsWith("/write"u8) ? queue[..queue.LastIndexOf((byte)'/')] : queue;
        name = name.IsEmpty || name.SequenceEqual("locks"u8) || name.SequenceEqual("elections"u8) ? queue : name;
        isReader = name.Length < queue.Length && queue.EndsWith("/read"u8);
        return name;
    }
}
