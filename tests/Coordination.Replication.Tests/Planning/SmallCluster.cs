using Coordination.Replication.Planning;
using static Coordination.Replication.Tests.Planning.Views;

namespace Coordination.Replication.Tests.Planning;

/// <summary>The true state of a few members, from which the view of each follows. Members are numbered from 1.</summary>
/// <param name="States">A letter for each member: healthy, down, full, stalled, or on probation after a stall.</param>
/// <param name="Cuts">A bit for each pair of members whose link is cut.</param>
/// <param name="Witness">The witness; 0 for none.</param>
internal sealed record SmallCluster(string States, int Cuts, ulong Witness)
{
    public ulong[] Members { get; } = [.. Enumerable.Range(1, States.Length).Select(static id => (ulong)id)];

    /// <summary>Returns every combination of states and cut links, with and without a witness.</summary>
    public static IEnumerable<SmallCluster> List(int size) =>
        from states in Enumerable.Range(0, size)
            .Aggregate<int, IEnumerable<string>>([""], static (all, _) => all.SelectMany(one => "hdfsp".Select(next => one + next)))
        from cuts in Enumerable.Range(0, 1 << (size * (size - 1) / 2))
        from witness in new[] { 0UL, (ulong)size }
        select new SmallCluster(states, cuts, witness);

    public bool IsHealthy(ulong member) => StateOf(member) is 'h' or 'p';

    public bool AreLinked(ulong one, ulong other)
    {
        var (low, high) = ((int)Math.Min(one, other) - 1, (int)Math.Max(one, other) - 1);
        return StateOf(one) != 'd' && StateOf(other) != 'd' && (one == other || (Cuts & (1 << ((high * (high - 1) / 2) + low))) == 0);
    }

    public bool CanBeElected(ulong member) => member != Witness && 2 * Members.Count(one => AreLinked(member, one)) > Members.Length;

    public bool CanCommit(ulong leader, ulong[] voters) =>
        leader != Witness && IsHealthy(leader) && 2 * voters.Count(one => IsHealthy(one) && AreLinked(leader, one)) > voters.Length;

    public GroupView ViewAt(ulong self, ulong[] voters)
    {
        var linked = Array.FindAll(Members, one => AreLinked(self, one));
        var cluster = new ClusterView(self)
        {
            Reports = linked.ToDictionary(static one => one, one => (StateOf(one) == 's' ? Stalled : Healthy) with
            {
                WasBypassed = StateOf(one) is 's' or 'p',
                Peers = Array.FindAll(Members, other => other != one && AreLinked(one, other)),
                BadDisks = Array.FindAll(Members, other => other != one && AreLinked(one, other) && !IsHealthy(other)),
            }),
            Connected = linked,
            Disconnected = [.. Members.Except(linked)],
            Full = Array.FindAll(linked, one => StateOf(one) == 'f'),
            Waited = StateOf(self) == 's' ? Stalled.DiskLatency : default,
        };
        return new GroupView(cluster, GroupOf(voters, [.. Members.Except(voters)]) with
        {
            Witnesses = Witness == 0 ? [] : [Witness],
            CommitIndex = 1,
        });
    }

    private char StateOf(ulong member) => States[(int)member - 1];
}
