using System.Diagnostics.Metrics;
using System.Globalization;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Replication.Members;
using Coordination.Replication.Planning;
using Coordination.Server.Http;
using Coordination.StateMachine.Commands;
using Coordination.Transport;

namespace Coordination.Server.Metrics;

/// <summary>The metrics of each partition that has a replica on this member. Metrics with etcd's names are about partition 0.</summary>
internal static class PartitionMetrics
{
    /// <summary>Begins to measure an open store.</summary>
    public static void Observe(Meter meter, PartitionHost store)
    {
        void Gauge(string name, string help, Func<PartitionReplica, long> read) => meter.CreateObservableGauge(
            name, () => store.Partitions.Select(replica => new Measurement<long>(read(replica), LabelOf(replica))), null, help);

        Gauge("coordination_partition_is_leader", "Whether this member leads the partition.", static replica => replica.IsLeader ? 1 : 0);
        Gauge(
            "coordination_partition_has_leader", "Whether a leader of the partition is known.",
            static replica => replica.GetStatus().Leader != 0 ? 1 : 0);
        Gauge("coordination_partition_revision", "The partition's current revision.", static replica => replica.View.Revision);
        Gauge("coordination_partition_keys", "Keys that exist in the partition.", static replica => replica.View.KeyCount);
        Gauge("coordination_partition_size_bytes", "Bytes that the partition's state takes here.", static replica => replica.SizeBytes);
        Gauge(
            "coordination_partition_applied_index", "The last entry of the partition's log that is applied here.",
            static replica => (long)replica.GetStatus().AppliedIndex);
        meter.CreateObservableGauge(
            "coordination_partition_alarm", () => store.Partitions.SelectMany(MeasureAlarms), null,
            "Whether an alarm of the partition is on, so that it refuses writes.");
        meter.CreateObservableGauge(
            "coordination_partition_lag_entries", () => store.Partitions.SelectMany(MeasureLag), null,
            "Log entries of the partition's leader that are not on another member's disk yet.");
        meter.CreateObservableGauge(
            "coordination_partition_change_waiting", () => store.Partitions.SelectMany(MeasureObstacle), null,
            "1 while a membership change waits for a member.");
        meter.CreateObservableGauge(
            "coordination_leadership_yielded", () => MeasureFault(store.Default), null,
            "1 for 30 election timeouts after a fault made this member hand over.");
    }

    private static IEnumerable<Measurement<long>> MeasureObstacle(PartitionReplica replica) => replica.Planner.Obstacle is { } obstacle
        ? [new(1, LabelOf(replica), new("member", new MemberId(obstacle.Member).ToString()), LabelOf(obstacle.Reason))]
        : [];

    private static IEnumerable<Measurement<long>> MeasureFault(PartitionReplica replica) =>
        replica.Planner.RecentFault is { } reason ? [new(1, LabelOf(reason))] : [];

    private static KeyValuePair<string, object?> LabelOf(Reason reason) => new("reason", reason.Describe());

    private static IEnumerable<Measurement<long>> MeasureAlarms(PartitionReplica replica)
    {
        var alarms = replica.GetStatus().Alarms;
        return Enum.GetValues<AlarmKind>().Where(static kind => kind != AlarmKind.None).Select(kind => new Measurement<long>(
            alarms.Any(alarm => alarm.Kind == kind) ? 1 : 0, LabelOf(replica),
            new KeyValuePair<string, object?>("alarm", NodeHealth.NameOf(kind))));
    }

    /// <summary>Returns the lag of the replicas on other members; nothing if this replica does not lead.</summary>
    private static IEnumerable<Measurement<long>> MeasureLag(PartitionReplica replica)
    {
        var self = replica.GetStatus().Id;
        var progress = replica.GetMembers().Progress;
        var last = (long)progress.FirstOrDefault(member => member.Member == self).MatchIndex;
        return progress.Where(member => member.Member != self).Select(member => new Measurement<long>(
            Math.Max(0, last - (long)member.MatchIndex), LabelOf(replica),
            new KeyValuePair<string, object?>("To", new MemberId(member.Member).ToString())));
    }

    private static KeyValuePair<string, object?> LabelOf(PartitionReplica replica) =>
        new("partition", replica.Partition.ToString(CultureInfo.InvariantCulture));
}
