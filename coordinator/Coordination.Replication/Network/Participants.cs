using System.Collections.Concurrent;
using Coordination.Raft.Messages;

namespace Coordination.Replication.Network;

/// <summary>
/// The members from which this one has received a vote, an acknowledgement of entries, or a message of a leader. Such a member must never
/// start again without its log. Thread-safe.
/// </summary>
/// <param name="stored">The members that earlier processes have stored.</param>
/// <param name="tryStore">Stores a member durably, and returns false if that fails. It can be called again for the same member.</param>
public sealed class Participants(IEnumerable<ulong> stored, Func<ulong, bool> tryStore)
{
    private readonly ConcurrentDictionary<ulong, bool> _members = new(stored.Distinct().Select(static id => KeyValuePair.Create(id, true)));

    /// <summary>Returns whether a member has voted, acknowledged entries, or been the leader.</summary>
    public bool Contains(ulong member) => _members.ContainsKey(member);

    /// <summary>
    /// Called before a replica receives a message, so that nothing counts towards a majority before its sender is stored. It waits for the
    /// disk once for each member. Returns false if the message must be dropped.
    /// </summary>
    internal bool TryObserve(Message message)
    {
        if (!Contains(message.From.Value)
            && message is VoteRequest or VoteResponse { Granted: true } or AppendAccepted { MatchIndex.Value: > 0 } or AppendRequest
                or HeartbeatRequest)
        {
            if (!tryStore(message.From.Value))
            {
                return false;
            }

            _members[message.From.Value] = true;
        }

        return true;
    }
}
