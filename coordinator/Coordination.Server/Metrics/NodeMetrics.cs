using System.Diagnostics.Metrics;
using System.Globalization;
using Coordination.Api;
using Coordination.Api.Calls;
using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Members;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Replication.Watching;
using Coordination.Server.Cluster;

namespace Coordination.Server.Metrics;

/// <summary>
/// The metrics of a node's store, with etcd's names. Most are read when a client requests them. Only the durations of disk operations are
/// recorded, on the threads that use the disk.
/// </summary>
internal sealed class NodeMetrics
{
    public const string MeterName = NodeMeter.Name;

    private readonly Meter _meter;
    private readonly Histogram<double> _logSync;
    private readonly Histogram<double> _stateCommit;

    public NodeMetrics(IMeterFactory meters)
    {
        _meter = meters.Create(MeterName);
        var disk = new InstrumentAdvice<double> { HistogramBucketBoundaries = MetricBuckets.Disk };
        _logSync = _meter.CreateHistogram(
            "etcd_disk_wal_fsync_duration_seconds", null, "How long syncs of the write-ahead log take.", null, disk);
        _stateCommit = _meter.CreateHistogram(
            "etcd_disk_backend_commit_duration_seconds", null, "How long commits of applied commands to the state store take.", null, disk);
    }

    /// <summary>Records the duration of a sync of the log.</summary>
    public void OnLogSynced(TimeSpan took) => _logSync.Record(took.TotalSeconds);

    /// <summary>Records the duration of a commit to the state store.</summary>
    public void OnStateCommitted(TimeSpan took) => _stateCommit.Record(took.TotalSeconds);

    /// <summary>Begins to measure an open store.</summary>
    public void Observe(PartitionHost store, ClusterMembers members, NodeOptions options, CallMetrics calls)
    {
        ObserveIdentity(store, members, options);
        ObserveConsensus(store);
        ObserveKeys(store.Default, calls);
        BackupMetrics.Observe(_meter, store);
        new WorkloadMetrics(store, options.TimeProvider).Observe(_meter);
        ObserveWatches(store.Default.Watches);
        PartitionMetrics.Observe(_meter, store);
        Gauge("etcd_disk_wal_write_bytes_total", "Bytes written to the write-ahead log.", () => store.GetLogStatus().BytesWritten);
        Gauge("coordination_disk_wal_segments", "Files of the write-ahead log.", () => store.GetLogStatus().Segments);
        Gauge(
            "coordination_disk_full", "Whether the disk is full, so that clients' writes need other members.",
            () => store.IsDiskFull ? 1 : 0);
        Gauge(
            "coordination_disk_stalled", "Whether a write has been waiting for the disk for longer than an election timeout.",
            () => store.Default.DiskStall is null ? 0 : 1);
    }

    /// <summary>Begins to measure the silo.</summary>
    public void Observe(NodeSilo silo)
    {
        Gauge("coordination_silo_active", "Whether this member's Orleans silo can call other members.", () => silo.CanCallMembers ? 1 : 0);
        Counter(
            "coordination_silo_starts_total", "Starts of the Orleans silo. It restarts when it is declared dead.",
            () => silo.Host?.StartedCount ?? 0);
    }

    /// <summary>Begins to measure the replacement of members.</summary>
    public void Observe(MemberReplacement replacement)
    {
        Gauge(
            "coordination_unreachable_members", "Members that the leader cannot reach for longer than --replace-members-after.",
            () => replacement.UnreachableCount);
        Counter("coordination_replaced_members_total", "Lost members that were replaced by a learner.", () => replacement.ReplacedCount);
    }

    /// <summary>Begins to measure the moves of replicas. A witness has no director.</summary>
    public void Observe(PartitionDirector? director) => Gauge(
        "coordination_replicas_without_room", "Replicas that cannot leave a removed or lost member, because no other member has room.",
        () => director?.WithoutRoom ?? 0);

    private void ObserveIdentity(PartitionHost store, ClusterMembers members, NodeOptions options)
    {
        Label("coordination_version", "The running release, as a label. Always 1.", "version", () => ProductVersion.Release);
        Label(
            "coordination_rollback_version", "The release to which members can be rolled back, or none, as a label. Always 1.", "version",
            () => ClusterFormat.FindRollbackTarget(store.Default.View.Metadata)?.ToString() ?? "none");
        Label("etcd_server_version", "The etcd version, as a label. Always 1.", "server_version", static () => EtcdVersion.Server);
        Label(
            "etcd_cluster_version", "The version that all members support, as a label. Always 1.", "cluster_version",
            () => members.Version.Current.ToString(2));
        var id = store.MemberId.ToString("x", CultureInfo.InvariantCulture);
        Label("etcd_server_id", "The member's hexadecimal id, as a label. Always 1.", "server_id", () => id);
        Gauge(
            "etcd_server_quota_backend_bytes", "The quota of the store in bytes; 0 for none.", () => options.QuotaBytes ?? 0);
        Gauge(
            "coordination_removed_members", "Members that were ever removed from the cluster.",
            () => MemberRows.CountRemoved(store.Default.View.Metadata));
        Gauge(
            "coordination_force_new_cluster", "Whether the member was started with --force-new-cluster.",
            () => options.ForceNewCluster ? 1 : 0);
        Gauge(
            "coordination_raise_revisions", "Whether the member was started with --raise-revisions.", () => options.RaiseRevisions ? 1 : 0);
    }

    private void ObserveConsensus(PartitionHost store)
    {
        var replica = store.Default;
        Gauge("etcd_server_has_leader", "Whether a leader is known.", () => replica.GetStatus().Leader != 0 ? 1 : 0);
        Gauge("etcd_server_is_leader", "Whether this member leads.", () => replica.IsLeader ? 1 : 0);
        Gauge("etcd_server_is_learner", "Whether this member is a learner.", () => VoterKeeper.IsLearner(replica) ? 1 : 0);
        Gauge("coordination_is_witness", "Whether this member is a witness, which has no data.", () => store.IsWitness ? 1 : 0);
        Counter("etcd_server_leader_changes_seen_total", "Changes of the leader.", () => replica.GetStatus().LeaderChanges);
        Gauge("etcd_server_proposals_committed_total", "The last committed entry.", () => (long)replica.GetStatus().CommittedIndex);
        Gauge("etcd_server_proposals_applied_total", "The last applied entry.", () => (long)replica.GetStatus().AppliedIndex);
        Gauge("etcd_server_proposals_pending", "Proposals that have no result yet.", () => replica.GetStatus().PendingProposals);
        Counter("etcd_server_proposals_failed_total", "Proposals that failed.", () => replica.Counters.FailedProposals);
        Counter("etcd_server_read_indexes_failed_total", "Linearizable reads that failed.", () => replica.Counters.FailedReads);
        Counter("etcd_server_slow_apply_total", "Batches that took too long to apply.", () => replica.Counters.SlowApplies);
        Counter("etcd_debugging_lease_granted_total", "Leases granted.", () => replica.Counters.LeasesGranted);
        Counter("etcd_debugging_lease_revoked_total", "Leases revoked or expired.", () => replica.Counters.LeasesRevoked);
    }

    private void ObserveKeys(PartitionReplica replica, CallMetrics calls)
    {
        Gauge("etcd_mvcc_db_total_size_in_bytes", "Bytes that the state takes.", () => replica.SizeBytes);
        Gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "Bytes of the state that can be read.", () => replica.SizeInUseBytes);
        Counter("etcd_mvcc_put_total", "Puts applied, those in transactions included.", () => replica.Counters.Puts);
        Counter("etcd_mvcc_delete_total", "Deletions of ranges applied, those in transactions included.", () => replica.Counters.Deletes);
        Counter("etcd_mvcc_txn_total", "Transactions of several operations applied.", () => replica.Counters.Txns);
        Counter(
            "etcd_mvcc_range_total", "Ranges read: by requests, and by transactions that were applied.",
            () => replica.Counters.Ranges + calls.Succeeded("etcdserverpb.KV", "Range"));
        Gauge("etcd_debugging_mvcc_keys_total", "Keys that exist.", () => replica.View.KeyCount);
        Gauge("etcd_debugging_mvcc_current_revision", "The current revision.", () => replica.View.Revision);
        Gauge(
            "etcd_debugging_mvcc_compact_revision", "The oldest revision that can be read.",
            () => Math.Max(0, replica.View.CompactRevision));
        Gauge("etcd_debugging_mvcc_total_put_size_in_bytes", "Bytes of keys and values put.", () => replica.Counters.PutBytes);
    }

    private void ObserveWatches(WatchHub watches)
    {
        Gauge("etcd_debugging_mvcc_watch_stream_total", "Streams of watches that are open.", () => watches.StreamCount);
        Gauge("etcd_debugging_mvcc_watcher_total", "Watchers.", () => watches.WatcherCount);
        Gauge("etcd_debugging_mvcc_slow_watcher_total", "Watchers that read history.", () => watches.LaggingWatcherCount);
        Counter("etcd_debugging_mvcc_events_total", "Events sent to watchers.", () => watches.EventsSent);
        Gauge("coordination_watch_queued_bytes", "Bytes that wait for the clients of watches.", () => watches.QueuedBytes);
    }

    private void Counter(string name, string help, Func<long> read) => _meter.CreateObservableCounter(name, read, null, help);

    private void Gauge(string name, string help, Func<long> read) => _meter.CreateObservableGauge(name, read, null, help);

    private void Label(string name, string help, string label, Func<string> read) => _meter.CreateObservableGauge(
        name, () => new Measurement<int>(1, new KeyValuePair<string, object?>(label, read())), null, help);
}
