using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Members;
using Coordination.Simulation.Checkers;
using Coordination.Simulation.Replication.Hosts;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.FaultPairs;

/// <summary>
/// Knows from the injected faults which members are healthy, and checks the planner's decisions against that. Like all checkers, it shares
/// no code with the product.
/// </summary>
internal sealed class PairChecker(WorldServices world, HostedMachine[] machines, LastingFault[] faults)
{
    /// <summary>The time in which all members learn of a fault, also after the election that it causes.</summary>
    private const int NoticeTicks = 8 * PairScenario.TimeoutTicks;

    /// <summary>Gets or sets the current tick.</summary>
    public int Tick { get; set; }

    /// <summary>Gets the tick of the last election, transfer or membership change.</summary>
    public int LastMoveTick { get; private set; }

    public bool IsHealthy(ReplicaId member) => !faults.Any(one => one.Victim.Id == member.Value && one.Kind != LastingFaultKind.CutLink);

    public bool AreLinked(ReplicaId one, ReplicaId other) => world.Network.IsOpen((int)one.Value - 1, (int)other.Value - 1);

    /// <summary>Returns the healthy voters with data that reach a healthy majority.</summary>
    public ReplicaId[] FindLeaders(Membership members) =>
    [
        .. members.Voters.Where(leader => IsHealthy(leader) && !members.IsWitness(leader)
            && new[] { members.Voters, members.OutgoingVoters }.All(
                voters => voters.Count == 0 || 2 * voters.Count(voter => IsHealthy(voter) && AreLinked(leader, voter)) > voters.Count)),
    ];

    /// <summary>
    /// Returns whether the healthy members must serve a partition. A fault can strike right after a change was appended, so they must be a
    /// majority of each membership that one of them is still in.
    /// </summary>
    public bool MustServe(int partition)
    {
        var committed = world.Checks[partition].Canonical.Membership;
        var held = machines.Select(machine => machine.Find(partition)?.Node).Where(node => node is not null && IsHealthy(node.Id)
            && committed.IsVoter(node.Id)).Select(static node => node!.Membership);
        return FindLeaders(committed).Any(leader => held.All(members => FindLeaders(members).Contains(leader)));
    }

    public void OnReady(HostedReplica replica, Ready ready)
    {
        var areFaultsKnown = faults.All(fault => !fault.IsIntermittent && (Tick >= fault.Start + NoticeTicks
            || (fault.Kind == LastingFaultKind.CleanStop && fault.Victim == replica.Machine && Tick >= fault.Start)));
        foreach (var moved in ready.Events.Where(static one => one.Kind is RaftEventKind.BecameLeader or RaftEventKind.TransferStarted))
        {
            LastMoveTick = Tick;
            if (moved.Kind == RaftEventKind.TransferStarted && areFaultsKnown && !replica.IsWitness && !IsHealthy(moved.Peer)
                && FindLeaders(replica.Node.Membership).Any(leader => AreLinked(leader, replica.Node.Id)))
            {
                throw Violation(Rules.HealthyLeader, $"{replica} hands over to member {moved.Peer}");
            }
        }

        if (replica.Node.Leader == replica.Node.Id
            && ready.Persist?.Entries.ToArray().Any(static entry => entry.Kind == EntryKind.Membership) == true)
        {
            LastMoveTick = Tick;
            var (before, after) = (world.Checks[replica.Partition].Canonical.Membership, replica.Node.Membership);
            if (areFaultsKnown && FindLeaders(before).Length > 0
                && (FindLeaders(after).Length == 0 || !after.Voters.Except(before.Voters).All(IsHealthy)))
            {
                throw Violation(Rules.SafeChange, $"{replica} changes {before} to {after}");
            }
        }
    }

    public ViolationException Violation(string rule, string text) => new(rule, $"{text} at tick {Tick}, with {faults[0]} and {faults[1]}.");
}
