using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Partitioning.Corruption;

/// <summary>Hashes the history of one partition on this member, and remembers the last hash. Thread-safe.</summary>
internal sealed class HistoryHashes
{
    /// <summary>etcd's hash of an empty store, the CRC-32C of the name of its bucket. Clients would not see a hash of 0.</summary>
    private const uint EmptyHash = 1_084_519_789;

    /// <summary>A hash takes a core, and several times the largest value as memory. So few run at once in a process.</summary>
    private static readonly SemaphoreSlim Turns = new(2);

    private volatile ComputedHash? _last;

    /// <summary>
    /// Returns the hash of the history at a revision, which members compare. It reads the whole store, unless this replica has applied
    /// nothing since it computed the same hash.
    /// </summary>
    public async ValueTask<HashKVResponse> FindAsync(ILocalPartition partition, HashKVRequest request)
    {
        var current = await partition.ReadAsync().ConfigureAwait(false);
        var revision = request.Revision <= 0 ? current.Revision : request.Revision;
        if (_last is { } last && last.Response.HashRevision == revision && last.View.TryGetTarget(out var hashed) && hashed == current)
        {
            return last.Response;
        }

        var (view, hash) = await ComputeAsync(partition, request.Revision).ConfigureAwait(false);
        var response = new HashKVResponse
        {
            Hash = hash,
            CompactRevision = view.CompactRevision,
            HashRevision = request.Revision <= 0 ? view.Revision : request.Revision,
        };
        _last = new ComputedHash(new WeakReference<StoreView>(view), response);
        return response;
    }

    /// <summary>
    /// Returns etcd's hash of the history at a revision, and the view that it was computed from. It reads the whole store.
    /// </summary>
    /// <param name="partition">The partition.</param>
    /// <param name="revision">The revision; 0 or less for the current one.</param>
    /// <exception cref="RefusedException">The revision is compacted or in the future, or no leader confirms the read.</exception>
    public static async ValueTask<(StoreView View, uint Hash)> ComputeAsync(ILocalPartition partition, long revision)
    {
        var view = await partition.ReadAsync().ConfigureAwait(false);
        while (true)
        {
            var (error, hash) = await HashInTurnAsync(view, revision).ConfigureAwait(false);
            if (error == ApplyError.None)
            {
                return (view, hash == 0 ? EmptyHash : hash);
            }

            if (error != ApplyError.Compacted || !view.IsOvertaken)
            {
                throw new RefusedException(Refusals.Of(error));
            }

            view = await partition.ReadNewerAsync().ConfigureAwait(false);
        }
    }

    private static async Task<(ApplyError Error, uint Hash)> HashInTurnAsync(StoreView view, long revision)
    {
        await Turns.WaitAsync().ConfigureAwait(false);
        try
        {
            // On a thread of the pool that no caller waits on: it reads the whole store.
            return await Task.Run(() => (view.Hash(revision, out var value), value)).ConfigureAwait(false);
        }
        finally
        {
            Turns.Release();
        }
    }

    /// <summary>
    /// A hash, and the view that it was computed from. The reference is weak, because a view keeps old versions in memory.
    /// </summary>
    private sealed record ComputedHash(WeakReference<StoreView> View, HashKVResponse Response);
}
