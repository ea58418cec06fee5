using Coordination.Raft.Identity;
using Coordination.Raft.Messages;
using Coordination.Raft.Reads;

namespace Coordination.Raft.Roles;

/// <summary>
/// A replica that follows the leader of the term, or waits for one. It starts an election if it receives nothing for too long, unless it is
/// a learner or not a member.
/// </summary>
internal sealed class Follower : Role
{
    /// <summary>The time for an earlier replica to win. Its requests are answered within a tick.</summary>
    private const int TicksPerTurn = 2;

    /// <summary>The number of election timeouts without a leader after which a witness starts an election without being asked.</summary>
    private const int WitnessTimeouts = 3;

    private readonly bool _distrustsOwnStart;
    private int _ticksSinceStart;
    private int _ticksSinceLeader;
    private int _ticksWithoutLeader;
    private int _timeoutTicks;
    private bool _quiesced;

    /// <param name="core">The shared state of the roles.</param>
    /// <param name="isStart">
    /// Whether the replica has just started. With lease reads, it may have promised a leader before the restart not to vote for an election
    /// timeout. It does not know, so it keeps such a promise in any case.
    /// </param>
    public Follower(RaftCore core, bool isStart)
        : base(core)
    {
        _distrustsOwnStart = isStart && core.Options.ReadConfirmation == ReadConfirmation.Lease && core.Term.IsSome;
        RestartTimer();
    }

    public override ReplicaRole Kind => ReplicaRole.Follower;

    public override bool HasActiveLeader =>
        (Core.Leader.IsSome && _ticksSinceLeader < Core.Options.ElectionTimeoutTicks)
        || (_distrustsOwnStart && _ticksSinceStart < Core.Options.ElectionTimeoutTicks);

    public override bool IsQuiesced => _quiesced;

    public override void Tick()
    {
        if (_quiesced)
        {
            return;
        }

        _ticksSinceStart++;
        _ticksSinceLeader++;
        _ticksWithoutLeader++;
        if (_ticksSinceLeader < _timeoutTicks)
        {
            return;
        }

        Core.ClearLeader();

        // A full voter does not ask the witness for its vote if it lacks the entry that made the witness a voter.
        if (_ticksWithoutLeader >= WitnessTimeouts * Core.Options.ElectionTimeoutTicks)
        {
            Core.OnCandidateBehind();
        }

        if (Core.CanCampaign)
        {
            Core.BecomePreCandidate();
            return;
        }

        Core.Timeouts.ElectionBegins();
        RestartTimer();
        if (Core.Log.Membership.IsMember(Core.Id))
        {
            WakeGroup();
        }
    }

    public override void Handle(Message message)
    {
        switch (message)
        {
            case AppendRequest append when Core.Log.NeedsSnapshot:
                OnLeaderMessage(append.From);
                Core.Follow.DemandSnapshot(append);
                break;
            case AppendRequest append:
                OnLeaderMessage(append.From);
                Core.Follow.Append(append);
                break;
            case HeartbeatRequest heartbeat:
                OnLeaderMessage(heartbeat.From);
                Core.Log.CommitTo(heartbeat.Commit);
                if (heartbeat.Round != 0)
                {
                    Answer(heartbeat);
                }

                break;
            case InstallSnapshot install when Core.Log.NeedsSnapshot && !Core.Follow.WouldReplaceLog(install.Snapshot):
                // After an acknowledgement, the leader would send only entries.
                OnLeaderMessage(install.From);
                break;
            case InstallSnapshot install:
                OnLeaderMessage(install.From);
                Core.Follow.Install(install);
                break;
            case Quiesce quiesce:
                OnLeaderMessage(quiesce.From);
                Sleep(quiesce);
                break;
            case ReadIndexResponse response:
                Core.ForwardedReads.Complete(response);
                break;
            case LogRelease release:
                OnLeaderMessage(release.From);
                Core.Release(LogIndex.Min(release.Index, Core.Log.Committed));
                break;
            case TimeoutNow:
                if (Core.CanCampaign)
                {
                    Core.BecomeCandidate(CampaignCause.Transfer);
                }

                break;
            default:
                Invariant.Fail($"A follower does not handle {message.Kind}.");
                break;
        }
    }

    public override void Wake()
    {
        if (_quiesced)
        {
            _quiesced = false;
            RestartTimer();
            Core.Report(RaftEventKind.Woke);
        }
    }

    /// <summary>
    /// Called when the process of the leader, or of a candidate that may have become the leader, has ended. The voters start their
    /// elections one after the other, so that they do not split the vote. The order depends on the term, so that groups which lose their
    /// leaders together do not all get the same new one.
    /// </summary>
    public void LeaderGone(ReplicaId leader)
    {
        if (Core.Options.ReadConfirmation == ReadConfirmation.Lease)
        {
            return;
        }

        Core.ClearLeader();
        Core.Timeouts.LeaderMissing();
        Core.Report(RaftEventKind.LeaderGone, peer: leader);
        _ticksSinceLeader = 0;
        _timeoutTicks = Core.Timeouts.IsLeaving
            ? Core.Timeouts.Draw(isVoteUnderWay: false)
            : 1 + (TicksPerTurn * TurnWithout(leader));
    }

    /// <summary>Gives the other replica time to win.</summary>
    public override void OnPreVoteGranted(PreVoteRequest request)
    {
        if (Core.Timeouts.IsLeaderMissing)
        {
            RestartTimer();
        }
    }

    /// <summary>Called on a witness that has to pass entries on. Gives other replicas with these entries time to win.</summary>
    public void CampaignSoon() => _timeoutTicks = Math.Min(_timeoutTicks, _ticksSinceLeader + TicksPerTurn);

    /// <summary>Called when the leader of the term is alive, or a vote was granted to a candidate that may become it.</summary>
    public void RestartTimer()
    {
        _ticksSinceLeader = 0;
        _timeoutTicks = Core.Timeouts.Draw(isVoteUnderWay: Core.Vote.IsSome);
    }

    /// <summary>
    /// Sends pre-vote requests from a member that must not start an election. The responses do not count, but the requests wake the other
    /// members of a sleeping group, so that the leader sends heartbeats again.
    /// </summary>
    private void WakeGroup()
    {
        foreach (var voter in Core.Log.Membership.Voters)
        {
            if (voter != Core.Id)
            {
                Core.Send(new PreVoteRequest(Core.Id, voter, Core.Term, Core.Log.LastIndex, Core.Log.LastTerm));
            }
        }
    }

    private int TurnWithout(ReplicaId leader)
    {
        var before = 0;
        var all = 0;
        foreach (var voter in Core.Log.Membership.Voters)
        {
            if (voter != leader && !Core.Log.Membership.IsWitness(voter))
            {
                all++;
                before += voter.Value < Core.Id.Value ? 1 : 0;
            }
        }

        return all == 0 ? 0 : (int)(((ulong)before + Core.Term.Value) % (ulong)all);
    }

    private void OnLeaderMessage(ReplicaId leader)
    {
        _ticksSinceLeader = 0;
        _ticksWithoutLeader = 0;
        Core.SetLeader(leader);
    }

    /// <summary>
    /// Answers a heartbeat. With lease reads, the response is a promise not to vote for another leader for some time. After a crash, the
    /// replica keeps such a promise only if it finds a term on its disk, so the response waits until the term is durable.
    /// </summary>
    private void Answer(HeartbeatRequest heartbeat)
    {
        var answer = new HeartbeatResponse(Core.Id, heartbeat.From, Core.Term, heartbeat.Round);
        if (Core.Options.ReadConfirmation == ReadConfirmation.Lease)
        {
            Core.SendWhenTermDurable(answer);
        }
        else
        {
            Core.Send(answer);
        }
    }

    private void Sleep(Quiesce quiesce)
    {
        // There are newer entries, or earlier ones are still on their way. The leader is not idle, so stay awake.
        if (Core.Log.LastIndex != quiesce.LastIndex || Core.Log.LastTerm != quiesce.LastTerm)
        {
            return;
        }

        Core.Log.CommitTo(quiesce.LastIndex);
        _quiesced = true;
        Core.Report(RaftEventKind.Quiesced);
    }
}
