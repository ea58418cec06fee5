using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Watching;

/// <summary>
/// Keeps the memory of unsent events within <see cref="WatchHubOptions.RetainedBytesMax"/>. Each stream may always queue one revision, so
/// enough streams whose clients do not read would take all memory. Those that have waited longest are dropped. Only the hub's turn uses it.
/// </summary>
/// <remarks>Streams share events. Counting references would slow each delivery, so the events are measured from time to time.</remarks>
internal sealed partial class SlowStreams(HashSet<WatchStream> streams, QueueBudget budget, WatchHubOptions options, ILogger logger)
{
    /// <summary>The events are measured whenever this part of the limit was encoded.</summary>
    private const int MeasuredPart = 4;

    /// <summary>A stream that retains less than this on its own is never dropped.</summary>
    private const int HarmlessBytes = 4096;

    private long _encodedBytes;

    /// <summary>Called after new events were added to streams.</summary>
    public void OnEncoded(long bytes)
    {
        // Each partition has a guaranteed equal share, and can borrow unused memory.
        var bytesMax = Math.Max(options.RetainedBytesMax - budget.OtherBytes, options.RetainedBytesMax / options.CountPartitions());
        _encodedBytes += bytes;
        if (_encodedBytes >= bytesMax / MeasuredPart)
        {
            _encodedBytes = 0;
            DropSlowest(bytesMax);
        }
    }

    private void DropSlowest(long bytesMax)
    {
        var waiting = streams.Where(static stream => stream.Queue.Bytes >= HarmlessBytes)
            .Select(static stream => (Stream: stream, Age: stream.Queue.CountWait(), stream.Queue.Bytes)).ToList();
        if (waiting.Sum(static each => each.Bytes) <= bytesMax)
        {
            return;
        }

        HashSet<WatchNotice> kept = new(ReferenceEqualityComparer.Instance);
        List<WatchNotice> added = [];
        var (total, dropped) = (0L, 0);
        foreach (var (stream, _, _) in waiting.OrderBy(static each => (each.Age, each.Bytes)))
        {
            added.Clear();
            var bytes = stream.Queue.Measure(kept, added);
            if (total == 0 || bytes < HarmlessBytes || total + bytes <= bytesMax)
            {
                total += bytes;
                continue;
            }

            kept.ExceptWith(added);
            stream.Queue.Drop();
            stream.Dropped?.Invoke();
            dropped++;
        }

        if (dropped > 0)
        {
            LogDropped(logger, dropped, bytesMax);
        }
    }

    [LoggerMessage(8400, LogLevel.Warning,
        "closed {Streams} watch streams of slow clients, because unsent events took more than {Bytes} bytes; the clients can resume")]
    private static partial void LogDropped(ILogger logger, int streams, long bytes);
}
