using System.Globalization;
using System.Text.Json;

namespace Coordination.Formats;

/// <summary>
/// Describes the process that waits for a lock or holds it, for operators. An acquisition reads only its own description, to
/// recognize its key. Keys of etcd's clients and of earlier releases have none.
/// </summary>
/// <param name="Host">The name of the machine.</param>
/// <param name="Process">The name of the program.</param>
/// <param name="Pid">The id of the process on its machine.</param>
/// <param name="Since">The time at which the process joined the queue, by its own clock.</param>
/// <param name="Acquired">The time at which it acquired the lock; null if it waits, or has acquired it just now.</param>
/// <param name="Attempt">Distinguishes attempts with the same lease. Only the process that wrote it compares it.</param>
internal sealed record HolderDocument(string? Host, string? Process, int? Pid, string? Since, string? Acquired, string? Attempt)
{
    public static readonly string ProcessName = Path.GetFileNameWithoutExtension(Environment.ProcessPath) is null or "dotnet"
        ? AppDomain.CurrentDomain.FriendlyName
        : Path.GetFileNameWithoutExtension(Environment.ProcessPath)!;

    /// <summary>Reading the name is a system call, and each acquisition needs it.</summary>
    private static readonly string MachineName = Environment.MachineName;

    /// <summary>The last description with an empty attempt, and its second.</summary>
    private static Tuple<long, byte[]>? _template;

    /// <summary>
    /// Gets the keys that a waiter's flow held when it joined the queue, with their fencing tokens; null for none. Both are needed, because
    /// later holders reuse keys, and different locks can have the same token.
    /// </summary>
    public IReadOnlyDictionary<string, string>? Holds { get; init; }

    /// <summary>Gets true for a waiter that also waits for keys outside of its queue, and otherwise null.</summary>
    public bool? Blocked { get; init; }

    /// <summary>Gets a holder's maximum hold time. It is negative if the holder means to keep the lock, and null if unknown.</summary>
    public double? MaxHoldSeconds { get; init; }

    /// <summary>Gets the number of permits, for the holder of a semaphore.</summary>
    public int? Permits { get; init; }

    /// <summary>Returns whether a waiter's value is that of a lock, rather than the proposal of a candidate.</summary>
    public static bool IsOfLock(ReadOnlySpan<byte> value) =>
        value.IsEmpty || (value[0] == '{' && StoredJson.Find(value.ToArray(), StoredJson.Default.HolderDocument) is { Since: not null });

    /// <summary>Returns the description of this process, which joins the queue now.</summary>
    public static byte[] Describe(TimeProvider time) => OfThisProcess(time.GetUtcNow()).Write();

    /// <summary>Returns the description of a numbered attempt. It serializes only once per second, because busy locks need many.</summary>
    public static byte[] Describe(DateTimeOffset joined, long attempt)
    {
        var second = joined.ToUnixTimeSeconds();
        var (_, template) = _template is { } known && known.Item1 == second
            ? known
            : _template = new(second, OfThisProcess(joined, attempt: "").Write());
        Span<byte> digits = stackalloc byte[16];
        attempt.TryFormat(digits, out var length, "x", CultureInfo.InvariantCulture);

        // The attempt is the last property.
        var end = template.AsSpan().LastIndexOf((byte)'"');
        return [.. template.AsSpan(0, end), .. digits[..length], .. template.AsSpan(end)];
    }

    /// <summary>Returns the description of this process.</summary>
    public static HolderDocument OfThisProcess(DateTimeOffset joined, DateTimeOffset? acquired = null, string? attempt = null) => new(
        MachineName, ProcessName, Environment.ProcessId, StoredTime.Write(joined), acquired is { } time ? StoredTime.Write(time) : null,
        attempt);

    public byte[] Write() => JsonSerializer.SerializeToUtf8Bytes(this, StoredJson.Default.HolderDocument);
}
