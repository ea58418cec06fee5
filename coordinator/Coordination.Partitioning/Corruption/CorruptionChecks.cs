using System.Globalization;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Hosting;

namespace Coordination.Partitioning.Corruption;

/// <summary>
/// Compares the data of the members as etcd's corruption checks do: at an interval, after compactions, and before a member serves clients.
/// The leader of each partition compares its replicas, and raises the alarm CORRUPT for members whose data differ. A member compares one
/// partition after the other. Runs from its creation until it is disposed.
/// </summary>
internal sealed partial class CorruptionChecks : IAsyncDisposable
{
    /// <summary>Timers cannot wait longer than 49 days.</summary>
    private static readonly TimeSpan IntervalMax = TimeSpan.FromDays(45);

    private readonly PartitionHost _host;
    private readonly MemberHistories _histories;
    private readonly CorruptionAlarms _alarms;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly List<BackgroundTask> _tasks = [];
    private readonly Dictionary<uint, long> _comparedCompactions = [];
    private long _completed;

    public CorruptionChecks(
        PartitionHost host, MemberHistories histories, CorruptionAlarms alarms, EtcdServiceOptions options, TimeProvider time,
        ILogger<CorruptionChecks> logger)
    {
        _host = host;
        _histories = histories;
        _alarms = alarms;
        _time = time;
        _logger = logger;
        if (options.CorruptCheckInterval is { } interval)
        {
            _tasks.Add(BackgroundTask.Start(
                "comparing the data of the members", stopping => CheckCurrentAsync(interval, stopping), time, logger));
        }

        if (options.HasCompactHashCheck)
        {
            _tasks.Add(BackgroundTask.Start(
                "comparing the compacted data of the members", stopping => CheckCompactedAsync(options.CompactHashCheckInterval, stopping),
                time, logger));
        }
    }

    /// <summary>Gets the number of times that this member has compared all replicas of a partition.</summary>
    public long CompletedCount => Interlocked.Read(ref _completed);

    private IEnumerable<PartitionReplica> Led => _host.Partitions.Where(static replica => replica.IsLeader);

    /// <summary>Compares the data of all partitions of this member with other members before it serves clients.</summary>
    /// <returns>A description of the difference if the data of this member may be damaged; otherwise null.</returns>
    public async Task<string?> FindOwnDamageAsync(CancellationToken cancellationToken)
    {
        var skipped = new HashSet<ulong>();
        var replicas = _host.Partitions;
        var incomplete = 0;
        var hasWaited = false;
        foreach (var replica in replicas)
        {
            // All partitions elect their leaders at the same time, so it is sufficient to wait once.
            var comparison = hasWaited && replica.GetStatus().Leader == 0
                ? null
                : await TryCompareAsync(replica.Partition, revision: 0, skipped, cancellationToken).ConfigureAwait(false);
            if (comparison is null)
            {
                hasWaited = true;
                incomplete++;
                continue;
            }

            if (comparison.IsOwnDoubtful)
            {
                return Describe(replica.Partition, comparison);
            }

            incomplete += comparison.IsComplete ? 0 : 1;
            foreach (var damaged in comparison.Damaged)
            {
                _alarms.Log(replica.Partition, damaged, comparison.Revision);
            }
        }

        if (incomplete > 0)
        {
            LogIncomplete(incomplete, replicas.Count);
        }

        return null;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var task in _tasks)
        {
            await task.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task CheckCurrentAsync(TimeSpan interval, CancellationToken stopping)
    {
        await Task.Delay(interval < IntervalMax ? interval : IntervalMax, _time, stopping).ConfigureAwait(false);
        var skipped = new HashSet<ulong>();
        foreach (var replica in Led)
        {
            await CheckAsync(replica.Partition, revision: 0, skipped, stopping).ConfigureAwait(false);
        }
    }

    private async Task CheckCompactedAsync(TimeSpan interval, CancellationToken stopping)
    {
        await Task.Delay(interval < IntervalMax ? interval : IntervalMax, _time, stopping).ConfigureAwait(false);
        var skipped = new HashSet<ulong>();
        foreach (var replica in Led)
        {
            var compacted = replica.View.CompactRevision;
            if (compacted > _comparedCompactions.GetValueOrDefault(replica.Partition)
                && await CheckAsync(replica.Partition, compacted, skipped, stopping).ConfigureAwait(false))
            {
                _comparedCompactions[replica.Partition] = compacted;
            }
        }
    }

    /// <summary>Compares the replicas of a partition, and raises alarms. Returns whether all replicas could be compared.</summary>
    private async Task<bool> CheckAsync(uint partition, long revision, HashSet<ulong> skipped, CancellationToken stopping)
    {
        if (await TryCompareAsync(partition, revision, skipped, stopping).ConfigureAwait(false) is not { } comparison)
        {
            return false;
        }

        foreach (var damaged in comparison.Damaged)
        {
            await _alarms.RaiseAsync(partition, damaged, comparison.Revision).ConfigureAwait(false);
        }

        if (comparison.IsComplete)
        {
            Interlocked.Increment(ref _completed);
        }

        return comparison.IsComplete;
    }

    /// <summary>Compares the replicas of a partition; returns null if this member cannot hash its own data now.</summary>
    private async Task<HistoryComparison?> TryCompareAsync(
        uint partition, long revision, HashSet<ulong> skipped, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            return await _histories.CompareAsync(partition, revision, skipped, cancellationToken).ConfigureAwait(false);
        }
        catch (RefusedException refusal)
        {
            // For example, the partition was compacted again, or is moving to other members. Others can still be compared.
            LogNotCompared(partition, refusal.Message);
            return null;
        }
    }

    private string Describe(uint partition, HistoryComparison comparison)
    {
        var hashes = string.Join(", ", comparison.Others.Prepend(comparison.Own).Select(
            digest => string.Create(CultureInfo.InvariantCulture, $"{digest.Hash:x8} on {_alarms.FindName(digest.Member)}")));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"in partition {partition} at revision {comparison.Revision}, the hashes of the data are {hashes}");
    }

    [LoggerMessage(
        3061, LogLevel.Warning,
        "{Incomplete} of the {Partitions} partitions of this member could not be compared with all their replicas before the start")]
    private partial void LogIncomplete(int incomplete, int partitions);

    [LoggerMessage(3062, LogLevel.Information, "partition {Partition}: the data of the members were not compared: {Reason}")]
    private partial void LogNotCompared(uint partition, string reason);
}
