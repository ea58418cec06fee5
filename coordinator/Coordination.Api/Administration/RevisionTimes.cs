using System.Globalization;
using Coordination.Partitioning.Maps;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Grpc.Core;

namespace Coordination.Api.Administration;

/// <summary>
/// Knows when the replicas of this member had which revision, since the store itself has no times. Owns a timer that takes the samples.
/// Thread-safe.
/// </summary>
internal sealed class RevisionTimes : IAsyncDisposable
{
    private const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss.fff'Z'";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly PartitionHost _host;
    private readonly PartitionMaps _maps;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly Dictionary<uint, (PartitionReplica Replica, RevisionTimeline Timeline)> _partitions = [];
    private IReadOnlyList<PartitionReplica> _replicas = [];
    private long _otherWrites;

    public RevisionTimes(PartitionHost host, PartitionMaps maps, TimeProvider time)
    {
        _host = host;
        _maps = maps;
        _time = time;
        Sample();
        _timer = time.CreateTimer(_ => Sample(), null, Interval, Interval);
    }

    /// <summary>Gets the time in whole milliseconds, so that the text of a sample's time leads back to that sample.</summary>
    private DateTime Now => DateTime.UnixEpoch.AddTicks(_time.GetUtcNow().ToUnixTimeMilliseconds() * TimeSpan.TicksPerMillisecond);

    /// <summary>Reads a time in a request; null if it is empty.</summary>
    public static DateTime? Read(string time, string field = "time") => time.Length == 0 ? null
        : DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var read) ? read.UtcDateTime
        : throw RequestField.Refuse(field, "is not a time such as 2026-01-31T12:00:00Z");

    /// <summary>Returns the revision of a partition at a time; null if it is unknown.</summary>
    public long? FindRevision(uint partition, DateTime time)
    {
        lock (_lock)
        {
            return !_partitions.TryGetValue(partition, out var known) ? null
                : time >= Now ? known.Replica.View.Revision
                : known.Timeline.FindRevision(time);
        }
    }

    /// <summary>Returns the revision that a partition had some time ago, or else the first one that is known; 0 if none is.</summary>
    public long FindAgedRevision(uint partition, TimeSpan age)
    {
        var time = Now - age;
        lock (_lock)
        {
            // Otherwise the writes to a new partition would seem old, if they precede the timer's first sample.
            if (!_partitions.ContainsKey(partition) && _host.Find(partition) is { } replica)
            {
                Sample(replica);
            }

            return _partitions.TryGetValue(partition, out var known) && known.Timeline is { Count: > 0 } timeline
                ? timeline.FindRevision(time > timeline.Begin ? time : timeline.Begin) ?? 0
                : 0;
        }
    }

    /// <summary>Returns the revisions that replicas had before partition 0 reached a revision, as far as they are known.</summary>
    public List<(PartitionReplica Replica, long Revision)> FindRevisionsBefore(long revisionOfDefault)
    {
        List<(PartitionReplica, long)> found = [];
        lock (_lock)
        {
            var time = _partitions.TryGetValue(0, out var home) ? home.Timeline.FindTimeBefore(revisionOfDefault) : null;
            foreach (var (replica, timeline) in _partitions.Values)
            {
                if (time is not null && timeline.FindRevision(time.Value) is { } revision)
                {
                    found.Add((replica, revision));
                }
            }
        }

        return found;
    }

    /// <summary>Returns the error for a time whose revision is unknown.</summary>
    public RpcException Refuse(uint partition)
    {
        lock (_lock)
        {
            return new RpcException(new Status(StatusCode.OutOfRange, _partitions.TryGetValue(partition, out var known)
                ? $"time: this member knows the state since {Write(known.Timeline.Begin)}; choose a later time, a revision, or a member "
                    + "that has run longer"
                : $"time: this member has no replica of partition {partition}; choose a revision, or a member that has one"));
        }
    }

    /// <summary>Returns the time of a revision in the partition of a key; empty if it is unknown.</summary>
    public string Describe(ReadOnlySpan<byte> key, long revision)
    {
        var partition = _maps.Current.OwnerOf(key).Id;
        lock (_lock)
        {
            return _partitions.TryGetValue(partition, out var known) && revision <= known.Replica.View.Revision
                && (known.Timeline.IsAhead(revision) ? Now : known.Timeline.FindTime(revision)) is { } time
                ? Write(time)
                : string.Empty;
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    private static string Write(DateTime time) => time.ToString(TimeFormat, CultureInfo.InvariantCulture);

    private void Sample()
    {
        var replicas = _host.Partitions;
        lock (_lock)
        {
            // While the other partitions are idle, only partition 0 needs a sample.
            var otherWrites = _host.Activity.OtherWrites;
            var count = otherWrites == _otherWrites && ReferenceEquals(replicas, _replicas) ? 1 : replicas.Count;
            if (!ReferenceEquals(replicas, _replicas))
            {
                var present = replicas.ToHashSet();
                _partitions.Where(known => !present.Contains(known.Value.Replica)).ToList().ForEach(gone => _partitions.Remove(gone.Key));
            }

            (_replicas, _otherWrites) = (replicas, otherWrites);
            foreach (var replica in replicas.Take(count))
            {
                Sample(replica);
            }
        }
    }

    private void Sample(PartitionReplica replica)
    {
        // A new replica is empty until it gets its keys, whose revisions are older than it is.
        var revision = replica.View.Revision;
        if (replica.Partition != 0 && revision <= 1)
        {
            return;
        }

        if (!_partitions.TryGetValue(replica.Partition, out var known))
        {
            _partitions[replica.Partition] = known = (replica, new RevisionTimeline());
        }

        known.Timeline.Add(Now, revision);
    }
}
