using System.Collections.Concurrent;
using Coordination.Raft.Messages;

namespace Coordination.Replication.Network;

/// <summary>
/// The members from which this process has received a vote, an acknowledgement of entries, or a message of a leader. Such a member must
/// never start again without its log. Thread-safe.
/// </summary>
public sealed class Participants
{
    private readonly ConcurrentDictionary<ulong, bool> _members = new();

    /// <summary>Returns whether a member has voted, acknowledged entries, or been the leader.</summary>
    public bool Contains(ulong member) => _members.ContainsKey(member);

    /// <summary>Called before a replica receives a message, so that nothing counts towards a majority before it is known here.</summary>
    internal void Observe(Message message)
    {
        if (!Contains(message.From.Value)
            && message is VoteRequest or VoteResponse { Granted: true } or AppendAccepted { MatchIndex.Value: > 0 } or AppendRequest
                or HeartbeatRequest)
        {
            _members[message.From.Value] = true;
        }
    }
}
