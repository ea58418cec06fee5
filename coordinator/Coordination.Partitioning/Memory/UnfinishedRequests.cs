namespace Coordination.Partitioning.Memory;

/// <summary>Counts a member's calls that have ended while their clients were still sending, or not reading. Thread-safe.</summary>
internal sealed class UnfinishedRequests(TimeProvider time)
{
    /// <summary>How long Kestrel keeps the stream of such a request.</summary>
    public static readonly TimeSpan KeptTime = TimeSpan.FromSeconds(5);

    /// <summary>This many take 6 MB, which even the smallest full heap has left.</summary>
    public const int HarmlessMax = 1_000;

    private readonly Lock _lock = new();
    private long _periodAt = time.GetTimestamp();
    private (int Now, int Before) _counts;

    /// <summary>Counts a request. Returns how many there have been lately.</summary>
    public int Add()
    {
        lock (_lock)
        {
            var elapsed = time.GetElapsedTime(_periodAt);
            if (elapsed >= KeptTime)
            {
                (_periodAt, _counts) = (time.GetTimestamp(), (0, elapsed < 2 * KeptTime ? _counts.Now : 0));
            }

            return ++_counts.Now + _counts.Before;
        }
    }
}
