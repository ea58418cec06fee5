namespace Coordination.Api.Requests.Space;

/// <summary>Limits the size of the large requests in one stage of their processing. Thread-safe.</summary>
/// <param name="bytesMax">The maximum size of all together. One request of any size is always accepted.</param>
internal sealed class RequestMemory(long bytesMax)
{
    /// <summary>Smaller requests need not be counted.</summary>
    public const int LargeBytesMin = 16 << 10;

    private long _bytes;

    /// <summary>Gets the maximum size of all together.</summary>
    public long BytesMax => bytesMax;

    /// <summary>Takes memory until <see cref="Return"/> is called, or returns false if there are too many requests.</summary>
    /// <param name="bytes">The size of the request.</param>
    /// <param name="currentBytesMax">A lower limit for all together.</param>
    public bool TryTake(int bytes, long currentBytesMax = long.MaxValue)
    {
        var all = Interlocked.Add(ref _bytes, bytes);
        if (all > Math.Min(bytesMax, currentBytesMax) && all != bytes)
        {
            Return(bytes);
            return false;
        }

        return true;
    }

    public void Return(int bytes) => Interlocked.Add(ref _bytes, -bytes);
}
