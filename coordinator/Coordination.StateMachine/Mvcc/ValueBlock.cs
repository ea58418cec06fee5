namespace Coordination.StateMachine.Mvcc;

/// <summary>An array with one or more values in memory. It can be dropped at any time; its values are then read from the store.</summary>
internal sealed class ValueBlock(byte[] bytes)
{
    private volatile byte[]? _bytes = bytes;

    /// <summary>Gets the array; null after it was dropped.</summary>
    public byte[]? Bytes => _bytes;

    /// <summary>Gets its memory, without a large array that it can share with other blocks.</summary>
    public long MemoryBytes { get; init; }

    /// <summary>Drops the array.</summary>
    public void Drop() => _bytes = null;
}
