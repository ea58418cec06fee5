namespace Coordination.StateMachine.Mvcc;

/// <summary>An array with one or more values in memory. It can be dropped at any time; its values are then read from the store.</summary>
internal sealed class ValueBlock(byte[] bytes)
{
    private volatile byte[]? _bytes = bytes;

    /// <summary>Gets the array; null after it was dropped.</summary>
    public byte[]? Bytes => _bytes;

    /// <summary>Gets the size of the block, excluding a shared array.</summary>
    public long MemoryBytes { get; init; }

    /// <summary>Drops the array.</summary>
    public void Drop() => _bytes = null;
}
