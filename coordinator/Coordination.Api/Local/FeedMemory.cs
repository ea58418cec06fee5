using Coordination.Api.Admission;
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
    /// <summary>A copy can take this part of the memory for clients.</summary>
    private const int CopyPart = 3;

    private readonly Reservation _reserved = new(memory, call is null ? MemoryUse.Copy : MemoryUse.Watch, call);

    public ClientMemory Memory { get; } = memory;

    public bool IsComplete => true;

    public bool NeedsReload => false;

    public long Bytes => _reserved.Bytes;

    public long BytesMax => Memory.Capacity / CopyPart;

    /// <summary>Counts a key, unless the copy would then exceed a size.</summary>
    public bool TryAdd(KeyValue key, long bytesMax) =>
        Bytes + Cost.OfCopy(key) is var bytes && bytes <= bytesMax && _reserved.Require(bytes) is null;

    public KeyValue Add(KeyValue key)
    {
        var status = EtcdErrors.Of(MemoryRefusals.CopyTooLarge);
        return TryAdd(key, BytesMax) ? key : throw CallFailure.Refusal(status, EtcdErrors.Refuse(status));
    }

    public void Remove(KeyValue key) => _reserved.TryResize(Bytes - Cost.OfCopy(key));

    public void Clear() => _reserved.Clear();

    public void Dispose() => _reserved.Dispose();
}
