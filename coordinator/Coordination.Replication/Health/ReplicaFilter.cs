using System.Diagnostics.CodeAnalysis;
using Coordination.Raft.Messages;

namespace Coordination.Replication.Health;

/// <summary>
/// Drops messages of a replica as <see cref="MemberHealth"/> decides. That turns a partial failure into a complete one, which Raft handles.
/// Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001:Types that own disposable fields should be disposable", Justification = "The source has no timer.")]
internal sealed class ReplicaFilter(bool isWitness, IReplicaScheduler scheduler)
{
    private volatile CancellationTokenSource _bypass = new();
    private volatile IReadOnlyList<ulong> _detached = [];
    private volatile LeaderView? _heard;
    private volatile bool _isStalled;
    private volatile bool _isSilent;
    private volatile BypassCause _bypassCause;

    /// <summary>Gets a token that is cancelled while requests should go to other members. Each such period has a new token.</summary>
    public CancellationToken Bypassed => _bypass.Token;

    /// <summary>Gets a value that indicates whether the disk is stalled, and the other replicas can continue without this one.</summary>
    public bool IsStalled => _isStalled;

    /// <summary>Gets a value that indicates whether a stall, and not a lack of space, has cancelled <see cref="Bypassed"/>.</summary>
    public bool IsBypassedForStall => _bypassCause == BypassCause.Stall;

    /// <summary>Gets or sets the members that this replica neither follows nor elects.</summary>
    public IReadOnlyList<ulong> Detached
    {
        get => _detached;
        set => _detached = value;
    }

    /// <summary>Sets <see cref="IsStalled"/> and <see cref="Bypassed"/>. One thread calls it.</summary>
    /// <param name="isStalled">Whether the other replicas can continue without this one.</param>
    /// <param name="isSilent">Whether it cannot reach a successor, so that its followers have to time out.</param>
    /// <param name="bypass">Why requests should go to other members.</param>
    public void SetDisk(bool isStalled, bool isSilent, BypassCause bypass)
    {
        (_isStalled, _isSilent, _bypassCause) = (isStalled, isSilent, bypass);
        if (bypass != BypassCause.None)
        {
            scheduler.Cancel(_bypass);
        }
        else if (_bypass.IsCancellationRequested)
        {
            _bypass = new CancellationTokenSource();
            _heard = null;
        }
    }

    /// <summary>Returns the loop's view, or a later leader if the loop is blocked by the disk. Lease renewals need the leader.</summary>
    public LeaderView Latest(LeaderView published) => _heard is { } heard && heard.Term > published.Term ? heard : published;

    /// <summary>Called with each incoming message and the loop's view. Returns whether the replica should process it.</summary>
    public bool Admit(Message message, LeaderView published)
    {
        if (_detached is { Count: > 0 } detached && detached.Contains(message.From.Value))
        {
            // The member may still follow, but not a witness, which would hand the leadership over to it.
            return !isWitness && message is AppendAccepted or AppendRejected or HeartbeatResponse or ReadIndexRequest or TermNotice
                or PreVoteResponse or VoteResponse;
        }

        if (_isStalled && message is HeartbeatRequest && message.Term.Value > Latest(published).Term)
        {
            _heard = new LeaderView(message.Term.Value, message.From.Value, IsLeader: false, published.Changes + 1);
        }

        return !(_isStalled && message is AppendRequest or TimeoutNow);
    }

    /// <summary>
    /// Returns whether to send a message. A stalled replica starts no election. It answers no heartbeats either, because the leader would
    /// repeat its entries after each answer.
    /// </summary>
    public bool CanSend(Message message) =>
        !(_isStalled && message is HeartbeatResponse or PreVoteRequest) && !(_isSilent && message is HeartbeatRequest or AppendRequest);
}
