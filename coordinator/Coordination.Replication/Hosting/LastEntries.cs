using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.StateMachine;
using Coordination.StateMachine.Commands;

namespace Coordination.Replication.Hosting;

/// <summary>
/// Ends a replica whose group has lost its majority, and applies the rest of its log first. The lost replicas may have acknowledged these
/// entries with it, which it cannot know any more. So all of them count as committed, as with <see cref="SoleMember"/>.
/// </summary>
internal static class LastEntries
{
    /// <summary>Applies them, and stops the replica in the same pass, so that it does nothing with the new state.</summary>
    /// <exception cref="IOException">The replica has no keys, or has failed, now or before, so its store may lack entries.</exception>
    public static async Task ApplyAndStopAsync(ReplicaLoop loop)
    {
        if (!loop.Store.HasKeys)
        {
            throw new IOException(
                $"The replica of partition {loop.Partition} has discarded its keys to make room for a snapshot. Restore a backup.");
        }

        if (!loop.IsStopped)
        {
            var node = await loop.QueryCoreAsync(static node => node).ConfigureAwait(false);
            var stopped = await loop.QueryAsync(state =>
            {
                Apply(state, node.ReadDurable(new LogIndex(state.AppliedIndex)).Span);
                return loop.HaltAsync();
            }).ConfigureAwait(false);
            await stopped.ConfigureAwait(false);
        }

        await loop.StopAsync().ConfigureAwait(false);
        if (loop.Failed.IsCompleted)
        {
            throw new IOException(
                $"The replica of partition {loop.Partition} has failed. Restart the member, and try again.",
                await loop.Failed.ConfigureAwait(false));
        }
    }

    private static void Apply(PartitionState state, ReadOnlySpan<Entry> entries)
    {
        foreach (var entry in entries)
        {
            switch (entry.Kind)
            {
                case EntryKind.Command:
                    state.Apply(entry.Index.Value, entry.Term.Value, CommandCodec.Decode(entry.Data));
                    break;
                case EntryKind.Membership:
                    state.Skip(entry.Index.Value, entry.Term.Value, entry.Data);
                    break;
                default:
                    state.Skip(entry.Index.Value, entry.Term.Value);
                    break;
            }
        }

        state.Commit();
    }
}
