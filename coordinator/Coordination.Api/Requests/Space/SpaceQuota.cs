namespace Coordination.Api.Requests.Space;

/// <summary>
/// Measures a store for its quota. Reading the store's size costs more than a put, so the size is at most
/// <see cref="SizeAgeMax"/> old, plus the bytes accepted since. Before a request is rejected, the size is read again. Thread-safe.
/// </summary>
internal sealed class SpaceQuota(long? quotaBytes, Func<long> readSize, TimeProvider time)
{
    private static readonly TimeSpan SizeAgeMax = TimeSpan.FromMilliseconds(100);

    private readonly long _ageMax = (long)(SizeAgeMax.TotalSeconds * time.TimestampFrequency);
    private long _sizeBytes;
    private long _acceptedBytes;
    private long _nextReading = long.MinValue;

    /// <summary>Size in bytes from which on the store does not grow; null for none.</summary>
    public long? QuotaBytes => quotaBytes;

    /// <summary>Counts a write, and returns the size of the store before it; 0 if the size does not matter.</summary>
    public long Measure(long bytes)
    {
        if (quotaBytes is not { } quota || bytes == 0)
        {
            return 0;
        }

        if (time.GetTimestamp() >= Volatile.Read(ref _nextReading))
        {
            ReadSize();
        }

        var estimate = Volatile.Read(ref _sizeBytes) + Interlocked.Add(ref _acceptedBytes, bytes);
        if (estimate < quota)
        {
            return estimate - bytes;
        }

        ReadSize();
        return Volatile.Read(ref _sizeBytes);
    }

    private void ReadSize()
    {
        // Calls that meet here read the same size, and what they accept in between may be counted twice or not at all for a moment: the
        // quota is a rule of thumb anyway.
        Volatile.Write(ref _nextReading, time.GetTimestamp() + _ageMax);
        Volatile.Write(ref _sizeBytes, readSize());
        Interlocked.Exchange(ref _acceptedBytes, 0);
    }
}
