using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Members;
using Coordination.Raft.Roles;

namespace Coordination.Replication.Members;

/// <summary>
/// The published members of a replica's group. The loop updates them when they change, and on the leader with every tick. Any thread can
/// read them.
/// </summary>
internal sealed class MembersView
{
    private readonly RaftNode _node;
    private readonly int _electionTimeoutTicks;
    private readonly Dictionary<ulong, long> _activeTicks = [];
    private Membership _membership;
    private bool _isCommitted;
    private bool _leads;
    private ulong _committedIndex;
    private long _tick;
    private volatile ReplicaMembers _published;

    public MembersView(RaftNode node, int electionTimeoutTicks)
    {
        _node = node;
        _electionTimeoutTicks = electionTimeoutTicks;
        _membership = node.Membership;
        _isCommitted = node.MembershipIndex <= node.Committed;
        _published = Describe();
    }

    /// <summary>Gets the members. Thread-safe.</summary>
    public ReplicaMembers Published => _published with { CommitIndex = Volatile.Read(ref _committedIndex) };

    /// <summary>Gets the members with the commit index at which their progress was read, so that both compare. Thread-safe.</summary>
    public ReplicaMembers Sampled => _published;

    /// <summary>Returns whether a member is the only voter. Thread-safe.</summary>
    public bool IsOnlyVoter(ulong member) => _published is { Voters: [var only], OutgoingVoters.Count: 0 } && only == member;

    /// <summary>Returns whether a member is a learner. Thread-safe.</summary>
    public bool IsLearner(ulong member) => _published.Learners.Contains(member);

    /// <summary>Updates the progress of the other members on the leader.</summary>
    public void OnTick(long tick)
    {
        _tick = tick;
        if (_leads)
        {
            Publish();
        }
    }

    /// <summary>Publishes the members if they have changed.</summary>
    public void Update()
    {
        Volatile.Write(ref _committedIndex, _node.Committed.Value);
        var isCommitted = _node.MembershipIndex <= _node.Committed;
        var leads = _node.Role == ReplicaRole.Leader;
        if (ReferenceEquals(_membership, _node.Membership) && _isCommitted == isCommitted && _leads == leads)
        {
            return;
        }

        if (leads && !_leads)
        {
            _activeTicks.Clear();
        }

        _membership = _node.Membership;
        _isCommitted = isCommitted;
        _leads = leads;
        Publish();
    }

    /// <summary>Publishes the current progress.</summary>
    public void Publish() => _published = Describe();

    private static ulong[] ValuesOf(IReadOnlyList<ReplicaId> ids) => [.. ids.Select(static id => id.Value)];

    private ReplicaMembers Describe() => new()
    {
        Voters = ValuesOf(_node.Membership.Voters),
        OutgoingVoters = ValuesOf(_node.Membership.OutgoingVoters),
        Learners = ValuesOf(_node.Membership.Learners),
        Witnesses = ValuesOf(_node.Membership.Witnesses),
        IsCommitted = _isCommitted,
        CommitIndex = _committedIndex,
        Progress = _leads ? DescribeProgress() : [],
    };

    private MemberProgress[] DescribeProgress()
    {
        var status = _node.GetStatus();
        return [.. status.Peers.Select(Describe).Append(DescribeSelf(status)).OrderBy(static member => member.Member)];
    }

    private MemberProgress DescribeSelf(RaftStatus status) =>
        new(_node.Id.Value, status.Durable.Value, IsRecentlyActive: true, _node.Membership.IsLearner(_node.Id));

    /// <summary>
    /// Describes a member. The core resets its record of active members at each election timeout, so a member counts as active if it was
    /// active before the reset.
    /// </summary>
    private MemberProgress Describe(PeerStatus peer)
    {
        if (peer.IsRecentlyActive)
        {
            _activeTicks[peer.Id.Value] = _tick;
        }

        var isActive = _activeTicks.TryGetValue(peer.Id.Value, out var tick) && _tick - tick <= _electionTimeoutTicks;
        return new MemberProgress(peer.Id.Value, peer.Match.Value, isActive, peer.IsLearner);
    }
}
