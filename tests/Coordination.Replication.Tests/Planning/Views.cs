using Coordination.Replication.Health;
using Coordination.Replication.Members;
using Coordination.Replication.Planning;

namespace Coordination.Replication.Tests.Planning;

/// <summary>Builds the views of member 1.</summary>
internal static class Views
{
    public static HealthReport Healthy { get; } = new(HasProblem: false, HasLeader: true, WasBypassed: false, TimeSpan.Zero, [1, 2, 3]);

    public static HealthReport Stalled { get; } = Healthy with { WasBypassed = true, DiskLatency = TimeSpan.FromSeconds(9) };

    public static ReplicaMembers Three { get; } = GroupOf([1, 2, 3], []);

    /// <summary>Returns a group whose members respond and have caught up, with at most two exceptions.</summary>
    public static ReplicaMembers GroupOf(ulong[] voters, ulong[] learners, ulong down = 0, ulong behind = 0) => new()
    {
        Voters = voters,
        OutgoingVoters = [],
        Learners = learners,
        IsCommitted = true,
        CommitIndex = 5_000,
        Progress =
            [.. voters.Concat(learners).Select(id => new MemberProgress(id, id == behind ? 10u : 4_900, id != down, !voters.Contains(id)))],
    };

    /// <summary>Returns a view with the reports of the members from 1 on.</summary>
    public static ClusterView ViewOf(params HealthReport[] reports) =>
        new(1) { Reports = reports.Index().ToDictionary(static each => (ulong)each.Index + 1, static each => each.Item) };
}
