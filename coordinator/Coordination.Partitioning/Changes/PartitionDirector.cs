using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.StateMachine.Metadata;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// Decides which replicas move (<see cref="ReplicaPlan"/>) and which should lead (<see cref="LeaderPlan"/>), and writes that to the map.
/// The leaders of the partitions carry out the moves (<see cref="GroupChange"/>). If two members act as director at the same time, the map
/// accepts the moves of only one.
/// </summary>
internal sealed partial class PartitionDirector(
    PartitionMaps maps, PartitionMapEditor editor, ReplicaRoom room, EtcdServiceOptions options, ILogger<PartitionDirector> logger)
    : IDirectorRule
{
    /// <summary>How long all members have to be up before replicas are balanced. A rolling restart thus moves nothing.</summary>
    private static readonly TimeSpan CalmAtLeast = TimeSpan.FromSeconds(10);

    private IReadOnlySet<(uint Partition, ulong Member)> _unfit = new HashSet<(uint, ulong)>();
    private volatile int _withoutRoom;

    /// <summary>The last input for which the plans had nothing to do.</summary>
    private (long MapVersion, MemberStates Members)? _settled;

    public TimeSpan Interval { get; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets the number of partitions that cannot leave a removed or lost member, because no target has room.</summary>
    public int WithoutRoom => _withoutRoom;

    public bool IsNeeded(MetadataSnapshot known) => maps.Of(known).WasEverSplit;

    public void Reset() => _withoutRoom = 0;

    public async Task RunAsync(Observation seen, CancellationToken stopping)
    {
        var hosts = maps.Of(seen.Metadata).Hosts;
        var gone = options.ReplaceReplicasAfter is { } patience ? seen.Presence.SilentFor(patience) : new HashSet<ulong>();
        var present = seen.Presence.PresentFor(TimeSpan.Zero);
        var steady = seen.Presence.PresentFor(CalmAtLeast);
        var members = new MemberStates(hosts.All, present, gone)
        {
            AreCalm = hosts.All.All(steady.Contains),
            Steady = steady,
            Zones = hosts.Zones,
            Draining = hosts.Draining,
            Witness = hosts.Witness,

            // Before the members ever changed, each partition has the number of replicas that it was created with.
            ReplicaCount = maps.HaveMembersChanged ? ReplicaPlan.UsualCount : 0,
        };

        // The plans are pure functions, and take time for each partition.
        var map = maps.Current;
        if (_settled is { } settled && settled.MapVersion == map.CounterVersion && settled.Members.IsSameAs(members))
        {
            return;
        }

        var hasMoves = ReplicaPlan.Decide(map, members).Count > 0;
        _settled = hasMoves || LeaderPlan.Decide(map, members).Count > 0 ? null : (map.CounterVersion, members);
        if (hasMoves)
        {
            await MoveAsync(members, stopping).ConfigureAwait(false);
        }
        else
        {
            _unfit = new HashSet<(uint, ulong)>();
        }

        // A move that only balances can wait forever.
        _withoutRoom = _unfit.DistinctBy(static unfit => unfit.Partition)
            .Count(unfit => maps.Current.Find(unfit.Partition) is { IsChanging: false } entry && entry.Replicas.Any(IsLeaving));

        bool IsLeaving(ulong member) => hosts.Draining.Contains(member) || gone.Contains(member);

        await Task.WhenAll(LeaderPlan.Decide(maps.Current, members)
            .Select(change => editor.ReplaceAsync(change.Partition, entry => entry.WithLeader(change.Leader)))).ConfigureAwait(false);
    }

    /// <summary>Plans each move on the current map, because other members may have changed it since the last one.</summary>
    private async Task MoveAsync(MemberStates members, CancellationToken stopping)
    {
        var (logged, unfit) = (_unfit, new HashSet<(uint Partition, ulong Member)>());
        members = members with { Unfit = _unfit = unfit };
        for (var i = 0; i < ReplicaPlan.ChangesMax + unfit.Count; i++)
        {
            stopping.ThrowIfCancellationRequested();
            var map = await editor.ReadAsync().ConfigureAwait(false);
            if (ReplicaPlan.Decide(map, members) is not [var move, ..] || map.Find(move.Partition) is not { } entry)
            {
                return;
            }

            if (move is { IsOfWitness: false, To: { } target } && !entry.IsHeldBy(target)
                && await room.FindShortageAsync(map, entry, target).WaitAsync(stopping).ConfigureAwait(false) is { } shortage)
            {
                if (unfit.Add((entry.Id, target)) && !logged.Contains((entry.Id, target)))
                {
                    LogUnfit(entry.Id, target, shortage);
                }
            }
            else if (await editor.TryReplaceAsync(map, move.ApplyTo(entry)).ConfigureAwait(false))
            {
                LogMove(move, members);
            }
        }
    }

    private void LogMove(ReplicaMove move, MemberStates members)
    {
        switch (move)
        {
            case { IsOfWitness: true, To: { } witness }:
                LogWitnessAdded(move.Partition, witness);
                break;
            case { IsOfWitness: true }:
                LogWitnessRemoved(move.Partition);
                break;
            case { From: { } from, To: { } to }:
                var reason = members.Draining.Contains(from) ? "is being removed from the cluster"
                    : !members.All.Contains(from) ? "was removed from the cluster"
                    : members.Lost.Contains(from) ? "has been silent for too long"
                    : move.IsForZones ? "is in a less suitable zone"
                    : "has more than others";
                LogMoved(move.Partition, from, reason, to);
                break;
            case { From: { } from, IsForZones: true }:
                LogEvened(move.Partition, from);
                break;
            case { From: { } from }:
                LogRemoved(move.Partition, from);
                break;
            case { To: { } to }:
                LogAdded(move.Partition, to);
                break;
        }
    }

    [LoggerMessage(7702, LogLevel.Warning, "partition {Partition}: member {Member:x16} gets no replica, because it {Shortage}")]
    private partial void LogUnfit(uint partition, ulong member, string shortage);

    [LoggerMessage(3057, LogLevel.Information, "partition {Partition}: with an even number of replicas, witness {Member:x16} gets a vote")]
    private partial void LogWitnessAdded(uint partition, ulong member);

    [LoggerMessage(3058, LogLevel.Information, "partition {Partition}: the vote of the witness is not needed any more")]
    private partial void LogWitnessRemoved(uint partition);

    [LoggerMessage(3049, LogLevel.Information, "partition {Partition}: member {Member:x16} gets an additional replica")]
    private partial void LogAdded(uint partition, ulong member);

    [LoggerMessage(3050, LogLevel.Information, "partition {Partition}: the replica of the removed member {Member:x16} is given up")]
    private partial void LogRemoved(uint partition, ulong member);

    [LoggerMessage(
        7700, LogLevel.Information, "partition {Partition}: removing the replica of member {Member:x16}, so that both zones have as many")]
    private partial void LogEvened(uint partition, ulong member);

    [LoggerMessage(3045, LogLevel.Information, "partition {Partition}: member {From:x16} {Why}; member {To:x16} is to have its replica")]
    private partial void LogMoved(uint partition, ulong from, string why, ulong to);
}
