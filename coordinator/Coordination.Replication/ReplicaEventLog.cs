using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Replication.Observing;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication;

/// <summary>
/// Logs the events of a replica's core. A replica without a majority starts elections repeatedly. This is logged once at the beginning,
/// then as occasional reminders, and once when a leader is elected. Only the replica's loop uses it.
/// </summary>
internal sealed class ReplicaEventLog(ILogger logger, PartitionId partition, TimeSpan tickInterval)
{
    private static readonly TimeSpan FirstReminder = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromMinutes(1);

    private long? _leaderlessTick;
    private long _reminderTick;
    private bool _hasReminded;

    /// <summary>Gets the optional receiver of all events.</summary>
    public LeaderReports? Leaders { get; init; }

    /// <summary>Logs events.</summary>
    /// <param name="events">The events, in their order.</param>
    /// <param name="tick">The replica's current tick.</param>
    public void Write(IReadOnlyList<RaftEvent> events, long tick)
    {
        for (var i = 0; i < events.Count; i++)
        {
            Write(events[i], tick);
            Leaders?.Add(events[i]);
        }
    }

    internal void Write(RaftEvent happened, long tick)
    {
        switch (happened.Kind)
        {
            case RaftEventKind.BecamePreCandidate or RaftEventKind.BecameCandidate:
                OnElection(happened, tick);
                return;
            case RaftEventKind.QuorumLost:
                ReplicaLog.QuorumLost(logger, partition.Value);
                return;
            case RaftEventKind.BecameLeader or RaftEventKind.LeaderKnown:
                OnLeader(tick);
                break;
            default:
                break;
        }

        ReplicaLog.Write(logger, LevelOf(happened), partition, happened);
    }

    private static LogLevel LevelOf(RaftEvent happened) => happened.Kind switch
    {
        RaftEventKind.TransferAborted => LogLevel.Warning,
        RaftEventKind.Quiesced or RaftEventKind.Woke => LogLevel.Debug,

        // This is a part of an election that has not ended.
        RaftEventKind.BecameFollower when !happened.Peer.IsSome => LogLevel.Debug,
        _ => LogLevel.Information,
    };

    private void OnElection(RaftEvent happened, long tick)
    {
        ReplicaLog.Write(logger, LogLevel.Debug, partition, happened);
        if (_leaderlessTick is not { } began)
        {
            _leaderlessTick = tick;
            _reminderTick = tick + (long)(FirstReminder / tickInterval);
            ReplicaLog.ElectionStarted(logger, partition.Value);
        }
        else if (tick >= _reminderTick)
        {
            _reminderTick = tick + (long)(ReminderInterval / tickInterval);
            _hasReminded = true;
            ReplicaLog.StillLeaderless(logger, partition.Value, SecondsSince(began, tick));
        }
    }

    private void OnLeader(long tick)
    {
        if (_hasReminded && _leaderlessTick is { } began)
        {
            ReplicaLog.LeaderAgain(logger, partition.Value, SecondsSince(began, tick));
        }

        _leaderlessTick = null;
        _hasReminded = false;
    }

    private long SecondsSince(long began, long tick) => (long)((tick - began) * tickInterval.TotalSeconds);
}
