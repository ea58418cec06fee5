using Coordination.WebConsole.Api;
using Coordination.WebConsole.Proxies;

namespace Coordination.WebConsole.Cluster;

/// <summary>What the first page knows about the cluster. Lists are empty if the user may not read them.</summary>
internal sealed class ClusterState
{
    public StatusResponse Status { get; set; } = new();

    public Member[] Members { get; set; } = [];

    public NodeFigures Figures { get; set; } = new();

    public ClusterAlarm[] Alarms { get; set; } = [];

    /// <summary>Gets or sets the first partition and the number of all; null if they are unknown.</summary>
    public PartitionList? Partitions { get; set; }

    /// <summary>Gets or sets the services of which no instance accepts work.</summary>
    public ServiceName[] Unavailable { get; set; } = [];

    /// <summary>Gets or sets the members that suspect their own network, because most instances do not reply.</summary>
    public ulong[] Doubting { get; set; } = [];

    /// <summary>Gets or sets the queues with dead letters.</summary>
    public QueueCount[] Queues { get; set; } = [];

    public IReadOnlyList<ProxySummary> Proxies { get; set; } = [];

    /// <summary>Gets the names of the parts that the server did not return in time.</summary>
    public List<string> Missing { get; } = [];

    public Replica[] Replicas => Partitions?.Partitions.FirstOrDefault()?.Replicas ?? [];

    public int ReachableCount => Members.Count(member => FindOutage(member) is null);

    public string NameOf(ulong id) => Members.FirstOrDefault(member => member.Id == id)?.Name is { Length: > 0 } name ? name : $"{id:x}";

    /// <summary>Returns since when or why a member is not reachable; null if it is.</summary>
    public string? FindOutage(Member member) =>
        Figures.Unreachable.FirstOrDefault(link => link.MemberId == member.Id) is { } down
            ? $"not reachable for {Components.Format.Seconds(down.Seconds)}"
            : Replicas.FirstOrDefault(replica => replica.MemberId == member.Id)?.Unreachable is { Length: > 0 } reason
                ? $"not reachable: {reason.TrimEnd('.')}"
                : null;
}
