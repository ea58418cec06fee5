namespace Coordination.Replication.Hosting;

/// <summary>
/// Limits the memory of all logs of a host together, which the next start also loads. Above the limit, the largest logs are cut. Far above
/// it, slow followers lose their entries, and writers wait. A single log and the logs of a witness limit themselves. Thread-safe.
/// </summary>
internal sealed class LogMemoryLimit(PartitionHostOptions options, PartitionLifecycle lifecycle, HostActivity activity)
{
    /// <summary>The number of replicas that flush in one tick.</summary>
    private const int ReplicasMax = 16;

    private volatile bool _isFull;

    /// <summary>Returns whether the logs are far above the limit, and that of a replica has more than an equal share.</summary>
    public bool IsFull(HostedPartition? hosted) =>
        _isFull && hosted?.Loop.LogBytes > options.LogMemoryBytesMax / lifecycle.Hosted.Replicas.Count;

    public void OnTick()
    {
        var all = lifecycle.Hosted.All;
        var total = all.Count < 2 || options.Replica.IsWitness ? 0 : activity.LogBytes;
        _isFull = total / 2 > options.LogMemoryBytesMax && total > options.Replica.RetainedLogBytesMax;
        if (total <= options.LogMemoryBytesMax)
        {
            return;
        }

        foreach (var hosted in all.OrderByDescending(static hosted => hosted.Loop.LogBytes).Take(ReplicasMax))
        {
            total -= hosted.Loop.LogBytes;

            // Not on this thread, because a call can run a pass of the replica.
            _ = Task.Run(() => hosted.Loop.ShrinkLog(isUrgent: _isFull));
            if (total <= options.LogMemoryBytesMax / 2)
            {
                return;
            }
        }
    }
}
