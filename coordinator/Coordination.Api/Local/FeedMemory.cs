using Coordination.Client;
using Coordination.Partitioning.Memory;

namespace Coordination.Api.Local;

/// <summary>
/// Reserves the memory of a copy of a prefix that a recipe keeps in this member, and ends the recipe if there is none. For one feed.
/// </summary>
/// <param name="memory">The memory of the member.</param>
/// <param name="call">The call that the recipe serves; null if it works for the member.</param>
internal sealed class FeedMemory(ClientMemory memory, CallMemory? call) : IFeedLimit
{
    /// <summary>The memory of a key in the copy and in the tables of its readers.</summary>
    private const int KeyBytes = 640;

    /// <summary>A copy can take this part of the memory for clients.</summary>
    private const int CopyPart = 3;

    private readonly Reservation _reserved = new(memory, call is null ? MemoryUse.Copy : MemoryUse.Watch, call);

    public ClientMemory Memory { get; } = memory;

    public bool IsComplete => true;

    public bool NeedsReload => false;

    public long Bytes => _reserved.Bytes;

    public long BytesMax => Memory.Capacity / CopyPart;

    /// <summary>Returns the memory of a key: its bytes, their text, and the objects for the fields of its value.</summary>
    public static long SizeOf(KeyValue key) =>
        KeyBytes + (3L * (key.Key.Bytes.Length + key.Value.Bytes.Length)) + SizeOfFields(key.Value.Bytes.Span);

    /// <summary>Returns the memory of the objects that parsing makes of JSON, and of escapes when it is written again.</summary>
    public static long SizeOfFields(ReadOnlySpan<byte> json) => 48L * json.CountAny(",:<>&'+`"u8);

    /// <summary>Counts a key, unless the copy would then exceed a size.</summary>
    public bool TryAdd(KeyValue key, long bytesMax) => Bytes + SizeOf(key) is var bytes && bytes <= bytesMax && _reserved.TryResize(bytes);

    public KeyValue Add(KeyValue key)
    {
        var status = EtcdErrors.Of(MemoryRefusals.CopyTooLarge);
        return TryAdd(key, BytesMax) ? key : throw CallFailure.Refusal(status, EtcdErrors.Refuse(status));
    }

    public void Remove(KeyValue key) => _reserved.TryResize(Bytes - SizeOf(key));

    public void Clear() => _reserved.Clear();

    public void Dispose() => _reserved.Dispose();
}
