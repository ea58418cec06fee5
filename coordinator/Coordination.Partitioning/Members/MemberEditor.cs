using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Metadata;
using Coordination.StateMachine.Metadata;

namespace Coordination.Partitioning.Members;

/// <summary>
/// Changes the members in the cluster's metadata. <see cref="ClusterGroup"/> then makes the group of partition 0 match. Every change also
/// writes one common row, on condition that it is unchanged, so changes come one after another. Thread-safe.
/// </summary>
internal sealed class MemberEditor(PartitionReplica replica, ClusterMembers members)
{
    /// <summary>Adds or replaces a member.</summary>
    /// <param name="change">
    /// Returns the member for the current list. Throws if the request is invalid. It can be called several times.
    /// </param>
    /// <exception cref="RefusedException">It was not written, or that is unknown.</exception>
    public async Task<ClusterMember> SetAsync(Func<IReadOnlyList<ClusterMember>, ClusterMember> change)
    {
        ClusterMember? changed = null;
        await ChangeAsync((known, current) =>
        {
            changed = change(current);
            members.RequireFourVoters(known, changed);
            return [MemberRows.Write(known, changed)];
        }).ConfigureAwait(false);
        return changed!;
    }

    /// <summary>
    /// Records the peer URLs at which a member runs. Another member that is recorded there has moved, too. It gets the former URLs of this
    /// one until its own are known, so URLs stay unique even if two members have exchanged them.
    /// </summary>
    /// <exception cref="RefusedException">The member does not exist, it was not written, or that is unknown.</exception>
    public Task MoveAsync(ulong member, params string[] urls) => ChangeAsync((known, current) =>
    {
        var moved = MemberRules.Get(current, member);
        return
        [
            MemberRows.Write(known, moved with { PeerUrls = urls }),
            .. from other in current
               where other.Id != member && other.PeerUrls.Intersect(urls).Any()
               select MemberRows.Write(known, other with { PeerUrls = moved.PeerUrls }),
        ];
    });

    /// <summary>Makes a member a witness that was added and has not started yet. Does nothing if it is one.</summary>
    /// <exception cref="RefusedException">The member cannot become a witness, or it was not written.</exception>
    public async Task SetWitnessAsync(ulong member)
    {
        await members.WaitForStartsAsync(except: member).ConfigureAwait(false);
        await ChangeAsync((known, current) =>
        {
            if (MemberRules.Get(current, member).IsWitness)
            {
                return [];
            }

            members.RequireWitnesses(known, member);
            MemberRules.CheckWitness(current, member);
            members.RequireFourVoters(known, MemberRules.Get(current, member) with { IsWitness = true });
            return [MemberRows.WriteWitness(member)];
        }).ConfigureAwait(false);
    }

    /// <summary>Gives a non-voting member a vote in partition 0. <see cref="VoterKeeper"/> takes one away some seconds later.</summary>
    /// <exception cref="RefusedException">It was not written, or that is unknown.</exception>
    public Task GiveVoteAsync(ulong member) => ChangeAsync((_, _) => [MemberRows.WriteNonVoting(member, isNonVoting: false)]);

    /// <summary>Writes a change, unless the members have changed while it was computed. Then it is computed again.</summary>
    /// <param name="change">Returns the writes for the metadata and their members.</param>
    /// <param name="leaving">A member that the change removes, so that its release does not matter.</param>
    /// <exception cref="RefusedException">It was not written, or that is unknown.</exception>
    public async Task WriteAsync(
        Func<MetadataSnapshot, IReadOnlyList<ClusterMember>, Task<IReadOnlyList<MetadataWrite>>> change, ulong? leaving)
    {
        var isWritten = false;
        while (!isWritten)
        {
            var read = await replica.Metadata.ReadAsync().ConfigureAwait(false);
            var known = read.IsConfirmed ? read.Snapshot : throw new RefusedException(Refusals.Of(read.End));
            members.RequireMemberChanges(known, leaving);
            var current = members.Read(known);
            var writes = await change(known, current).ConfigureAwait(false);

            // Initial members that have not started yet have no row. Members that are added later know them only from the metadata.
            var missing = current.Select(member => MemberRows.Write(known, member))
                .Where(write => !known.Rows.ContainsKey(write.Key) && writes.All(other => other.Key != write.Key));
            var witnesses = current.Where(static member => member.IsWitness).Select(static member => MemberRows.WriteWitness(member.Id))
                .Where(write => !known.Rows.ContainsKey(write.Key) && writes.All(other => other.Key != write.Key));
            isWritten = await replica.Metadata.WriteAsync([MemberRows.Serialize(known), .. writes, .. missing, .. witnesses])
                .ConfigureAwait(false);
        }
    }

    private Task ChangeAsync(Func<MetadataSnapshot, IReadOnlyList<ClusterMember>, IReadOnlyList<MetadataWrite>> change) =>
        WriteAsync((known, current) => Task.FromResult(change(known, current)), leaving: null);
}
