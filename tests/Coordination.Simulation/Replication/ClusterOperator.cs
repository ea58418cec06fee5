using System.Globalization;
using Coordination.Replication;
using Coordination.Replication.Members;
using Coordination.Replication.Proposals;
using Coordination.Replication.Reads;
using Coordination.Simulation.Nodes;
using Coordination.Simulation.Replication.Clients;
using Coordination.Simulation.Replication.Hosts;
using Coordination.Simulation.Worlds;
using Coordination.StateMachine.Metadata;

namespace Coordination.Simulation.Replication;

/// <summary>
/// Changes the members of a partition as a cluster changes its own. A request only writes the wanted members to the metadata, at any
/// replica. Every leader, also an outdated one, then makes the group match them with <see cref="WantedMembers"/>. A removed member never
/// returns, and runs until the group has lost it.
/// </summary>
internal sealed class ClusterOperator(WorldServices world, MachinePower power, IReadOnlyList<HostedMachine> machines, int partition)
    : IPartitionOperator
{
    private const string MembersBegin = "members/";
    private const string Changes = "members-changes";
    private const byte Voter = 1;
    private const byte Learner = 2;
    private const byte Removed = 3;

    private readonly Step?[] _steps = new Step?[machines.Count];

    /// <inheritdoc/>
    public void Act()
    {
        if (world.OperatorRandom.Chance(300) && FindMember() is { } asked)
        {
            Request(asked);
        }

        Continue();
    }

    /// <inheritdoc/>
    public string? Converge()
    {
        Continue();
        if (FindLeaders().MaxBy(static leader => leader.Node.Term) is not { } leader)
        {
            return "no leader changes the members.";
        }

        var wanted = Read(leader.State.View.Metadata);
        return wanted.AreReached(leader.Replica.GetMembers())
            ? null
            : $"{leader} has {leader.Node.Membership} instead of the voters [{string.Join(' ', wanted.Voters)}] and the learners "
                + $"[{string.Join(' ', wanted.Learners)}].";
    }

    private static string KeyOf(ulong member) => string.Create(CultureInfo.InvariantCulture, $"{MembersBegin}{member}");

    /// <summary>Writes a change of the wanted members, on condition that there was no other change.</summary>
    private void Request(HostedReplica asked)
    {
        var known = asked.State.View.Metadata;
        var wanted = Read(known);
        Dictionary<ulong, byte> changes = [];
        var kind = world.OperatorRandom.Next(4);
        if (kind is 0 or 1 && FindNew(known) is { } added)
        {
            changes[added] = world.OperatorRandom.NextBool() ? Voter : Learner;
        }

        if (kind == 2 && wanted.Learners.Count > 0)
        {
            changes[Choose(wanted.Learners)] = Voter;
        }

        // The cluster limits its voters. Together with a promotion, this moves a vote.
        if (kind == 2 && wanted.Voters.Count > 1 && world.OperatorRandom.NextBool())
        {
            changes[Choose(wanted.Voters)] = Learner;
        }

        // Together with an addition, this replaces a member.
        if (kind is 1 or 3 && wanted.Voters.Count > 1)
        {
            changes[Choose(wanted.Voters)] = Removed;
        }

        if (changes.Count == 0)
        {
            return;
        }

        world.Trace?.Add(world.Now, $"{asked} gets the change [{string.Join(' ', changes)}] of the members");
        var isUnchanged = known.Rows.TryGetValue(Changes, out var row)
            ? MetadataCondition.AtVersion(row.Version)
            : MetadataCondition.Absent;
        ReplicationClients.Propose(asked, new MetadataWriteCommand(
        [
            new MetadataWrite(Changes, isUnchanged, ReadOnlyMemory<byte>.Empty),
            .. changes.Select(static change => new MetadataWrite(KeyOf(change.Key), MetadataCondition.None, new[] { change.Value })),
        ]));
    }

    private ulong Choose(IReadOnlyList<ulong> members) => members[world.OperatorRandom.Next(members.Count)];

    /// <summary>Returns a machine that was never a member, and creates its replica. Null if all machines were members.</summary>
    private ulong? FindNew(MetadataSnapshot known)
    {
        HostedMachine? machine = machines.FirstOrDefault(machine => machine.Index >= world.Options.InitialVoters
            && power.IsResponsive(machine) && !known.Rows.ContainsKey(KeyOf((ulong)machine.Index + 1)));
        if (machine is null)
        {
            return null;
        }

        try
        {
            if (machine.Find(partition) is null)
            {
                machine.Join(partition, default);
            }

            return (ulong)machine.Index + 1;
        }
        catch (Exception exception) when (power.StopsMachine(exception))
        {
            power.OnFailed(machine, exception);
            return null;
        }
    }

    /// <summary>Continues the changes of all replicas that consider themselves the leader.</summary>
    private void Continue()
    {
        foreach (var replica in FindRunning().Where(replica => IsRemoved(replica, replica)))
        {
            replica.Node.IsLeaving = true;
            if (FindRunning().Any(other => HasLeft(replica, other)) && world.OperatorRandom.Chance(200))
            {
                _ = replica.Loop.HaltAsync();
            }
        }

        foreach (var leader in FindLeaders())
        {
            var step = _steps[leader.Machine.Index];
            if (step is null || !ReferenceEquals(step.Leader, leader) || step.Change is { IsCompleted: true })
            {
                _steps[leader.Machine.Index] = new Step(leader, leader.Replica.ReadAsync().AsTask());
            }
            else if (step.Change is null)
            {
                Change(step);
            }
        }
    }

    /// <summary>Makes the next change when the wanted members are read.</summary>
    private void Change(Step step)
    {
        var read = step.Read;
        if (read.IsCompletedSuccessfully)
        {
            step.Change = ChangeAsync(step.Leader, read.Result);
        }
    }

    private Task<ProposalEnd> ChangeAsync(HostedReplica leader, LinearizableRead read)
    {
        if (!read.IsConfirmed || leader.Replica.Planner.Reconcile(Read(read.View.Metadata)) is not var (change, end))
        {
            return Task.FromResult(ProposalEnd.Refused);
        }

        world.Trace?.Add(
            world.Now,
            $"{leader} adds [{string.Join(' ', change.AddLearners)}] promotes [{string.Join(' ', change.Promote)}] demotes "
            + $"[{string.Join(' ', change.Demote)}] removes [{string.Join(' ', change.Remove)}]");
        world.Statistics.MembershipChanges++;
        return end;
    }

    /// <summary>Returns whether a replica knows that a member was removed.</summary>
    private static bool IsRemoved(HostedReplica member, HostedReplica asked) =>
        asked.State.View.Metadata.Rows.TryGetValue(KeyOf(member.Record.Id.Value), out var row) && row.Value.Span[0] == Removed;

    /// <summary>
    /// Returns whether a replica rejects a removed member, which then stops, because the group does not need it any more.
    /// </summary>
    private static bool HasLeft(HostedReplica member, HostedReplica asked) =>
        IsRemoved(member, asked) && asked.Replica.GetMembers().HasLeft(member.Record.Id.Value);

    private WantedMembers Read(MetadataSnapshot metadata)
    {
        var members = machines.Select(static machine => (ulong)machine.Index + 1).ToLookup(id =>
            metadata.Rows.TryGetValue(KeyOf(id), out var row) ? row.Value.Span[0]
            : id <= (ulong)world.Options.InitialVoters ? Voter
            : (byte)0);
        return new WantedMembers([.. members[Voter]], [.. members[Learner]]);
    }

    private HostedReplica? FindMember()
    {
        HostedReplica[] replicas = [.. FindRunning().Where(static replica => replica.Node.Membership.IsMember(replica.Record.Id))];
        return replicas.Length == 0 ? null : replicas[world.OperatorRandom.Next(replicas.Length)];
    }

    private IEnumerable<HostedReplica> FindRunning() =>
        machines.Where(power.IsResponsive).Select(machine => machine.Find(partition)).OfType<HostedReplica>();

    private HostedReplica[] FindLeaders() => [.. FindRunning().Where(static replica => replica.Replica.IsLeader)];

    /// <summary>A step of one leader: a linearizable read of the wanted members, and then a change.</summary>
    private sealed class Step(HostedReplica leader, Task<LinearizableRead> read)
    {
        public HostedReplica Leader => leader;

        public Task<LinearizableRead> Read => read;

        public Task<ProposalEnd>? Change { get; set; }
    }
}
