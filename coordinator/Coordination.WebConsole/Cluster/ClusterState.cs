using Coordination.WebConsole.Api;
using Coordination.WebConsole.Proxies;

namespace Coordination.WebConsole.Cluster;

/// <summary>What the first page knows about the cluster. Lists are empty if the user may not read them.</summary>
internal sealed class ClusterState
{
    public StatusResponse Status { get; set; } = new() { Header = new() };

    public Member[] Members { get; set; } = [];

    public NodeFigures Figures { get; set; } = new();

    public AlarmMember[] Alarms { get; set; } = [];

    /// <summary>Gets or sets the number of partitions, and the first one or, if the members span zones, all; null if unknown.</summary>
    public ListPartitionsResponse? Partitions { get; set; }

    public WorkloadState Workload { get; set; } = new();

    /// <summary>Gets or sets the number of healthy services that <see cref="Workload"/> does not list.</summary>
    public long OmittedServices { get; set; }

    /// <summary>Gets or sets the first elections; null if the user may not read them.</summary>
    public WaiterList? Elections { get; set; }

    /// <summary>Gets or sets the first locks; null if the user may not read them.</summary>
    public WaiterList? Locks { get; set; }

    /// <summary>Gets or sets the members that suspect their own network, because most instances do not reply.</summary>
    public ulong[] Doubting { get; set; } = [];

    public IReadOnlyList<ProxySummary> Proxies { get; set; } = [];

    /// <summary>Gets the names of the parts that the server did not return in time.</summary>
    public List<string> Missing { get; } = [];

    public Replica[] Replicas => Partitions?.Partitions.FirstOrDefault()?.Replicas ?? [];

    public int ReachableCount => Members.Count(member => FindOutage(member) is null);

    public bool SpansZones => Members.Select(static member => member.Zone).Where(static zone => zone.Length > 0).Distinct().Count() > 1;

    /// <summary>Returns what the loss of each zone would stop; nothing if the partitions are unknown.</summary>
    public IReadOnlyList<ZoneLoss> FindZoneLosses() => ZoneLosses.Find(
        [.. Members.Select(one => new ZoneMember(one.ID, NameOf(one.ID), one.Zone, one.IsWitness, IsUp: FindOutage(one) is null))],
        (Partitions?.Partitions ?? []).ToDictionary(static partition => partition.Id, VotersOf));

    public string NameOf(ulong id) => Members.FirstOrDefault(member => member.ID == id)?.Name is { Length: > 0 } name ? name : $"{id:x}";

    /// <summary>Returns since when or why a member is not reachable; null if it is.</summary>
    public string? FindOutage(Member member) =>
        Figures.Unreachable.FirstOrDefault(link => link.MemberId == member.ID) is { } down
            ? $"not reachable for {Components.Format.Seconds(down.Seconds)}"
            : Replicas.FirstOrDefault(replica => replica.MemberId == member.ID)?.Unreachable is { Length: > 0 } reason
                ? $"not reachable: {reason.TrimEnd('.')}"
                : null;

    /// <summary>The list of members also has the role of a member that is down, which the replicas of partition 0 do not.</summary>
    private ulong[] VotersOf(Partition partition) => partition.Id == 0
        ? [.. Members.Where(static member => member is { IsLearner: false, IsNonVoting: false, Name.Length: > 0 })
            .Select(static member => member.ID)]
        :
        [
            .. partition.Replicas.Where(static replica => replica.Role != "ROLE_LEARNER").Select(static replica => replica.MemberId),
            .. partition.WitnessId == 0 ? Array.Empty<ulong>() : [partition.WitnessId],
        ];
}
