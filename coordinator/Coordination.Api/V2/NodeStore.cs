using System.Runtime.CompilerServices;
using Coordination.Client;
using Coordination.Partitioning.Requests;

namespace Coordination.Api.V2;

/// <summary>
/// The nodes of the v2 API for one user, kept as keys of the v3 API. Every change is a transaction that fails if a node has changed since
/// it was read, and is then planned again. Thread-safe.
/// </summary>
internal sealed class NodeStore(CoordinationClient client, EtcdServiceOptions options, TimeProvider time)
{
    private readonly CoordinationNamespace _keys = client.Root.InNamespace(options.V2Prefix);
    private readonly NodeReader _reader = new(client.Root.InNamespace(options.V2Prefix).KeyValues);

    /// <summary>Reads a node, and its children if it is a directory.</summary>
    /// <param name="request">The request.</param>
    /// <param name="allowStale">Whether the response may be from this member's state.</param>
    public async Task<NodeEvent> GetAsync(NodeRequest request, bool allowStale)
    {
        var read = new ReadOptions { AllowStale = allowStale };
        while (true)
        {
            var found = await _reader.FindAsync(request.Path, read).ConfigureAwait(false);
            var node = found.GetTarget().ToNode();
            if (!node.IsDirectory)
            {
                return new NodeEvent(NodeAction.Get, node, null, found.Index);
            }

            try
            {
                var children = await _reader.ListAsync(request.Path, request.IsRecursive, read with { Revision = found.Index })
                    .ConfigureAwait(false);
                return new NodeEvent(NodeAction.Get, node with { Children = children }, null, found.Index);
            }
            catch (CompactedException)
            {
                // The history was compacted between the two reads, so both are repeated.
            }
        }
    }

    public async Task<NodeEvent> PutAsync(NodeRequest request)
    {
        var lease = new NodeLease(_keys.Leases, request.TimeToLive);
        await using var disposal = lease.ConfigureAwait(false);
        return await ChangeAsync(request, lease, found =>
        {
            PutPlan.Check(found, request);
            return found.Target;
        }, found => PutPlan.Create(found, request, lease.Id, ExpiryOf(request))).ConfigureAwait(false);
    }

    /// <summary>Creates a node in a directory, with a name that follows those of earlier ones.</summary>
    public async Task<NodeEvent> AppendAsync(NodeRequest request)
    {
        var lease = new NodeLease(_keys.Leases, request.TimeToLive);
        await using var disposal = lease.ConfigureAwait(false);
        return await ChangeAsync(
            request, lease, static _ => null, found => AppendPlan.Create(found, request, lease.Id, ExpiryOf(request)))
            .ConfigureAwait(false);
    }

    public async Task<NodeEvent> DeleteAsync(NodeRequest request)
    {
        var lease = new NodeLease(_keys.Leases, timeToLive: null);
        await using var disposal = lease.ConfigureAwait(false);
        return await ChangeAsync(request, lease, static found => found.Target, found => DeletePlan.Create(found, request))
            .ConfigureAwait(false);
    }

    /// <summary>Prepares a wait for changes. Returns the current revision, and a function for the changes from a revision on.</summary>
    public async Task<(long Index, Func<long, CancellationToken, IAsyncEnumerable<NodeEvent>> Watch)> PrepareWaitAsync(NodeRequest request)
    {
        var changes = new NodeChanges(request.Path, request.IsRecursive, time);
        var anyKey = new RangeOptions { Limit = 1, Read = new ReadOptions { KeysOnly = true } };
        for (var next = 0; ; next++)
        {
            var range = changes.Ranges[next];
            try
            {
                var read = await _keys.KeyValues.GetRangeAsync(range, anyKey).ConfigureAwait(false);
                return (read.Revision, (start, ended) => WatchAsync(changes, range, start, ended));
            }
            catch (RequestRefusedException) when (next < changes.Ranges.Count - 1)
            {
                // The user may not read all of it. A smaller range has no events of the directories that it leaves out.
            }
        }
    }

    private async IAsyncEnumerable<NodeEvent> WatchAsync(
        NodeChanges changes, KeyRange range, long start, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var watched = new WatchOptions { StartRevision = start, WithPrevious = true };
        await foreach (var batch in _keys.Watches.WatchRangeAsync(range, watched, cancellationToken).ConfigureAwait(false))
        {
            foreach (var change in changes.Read(batch))
            {
                yield return change;
            }
        }
    }

    /// <summary>Returns the oldest index that a wait can start at, if the given one is older; null otherwise.</summary>
    public async Task<long?> FindOldestAsync(string path, long index, CancellationToken cancellationToken)
    {
        try
        {
            await _keys.KeyValues.GetAsync(path, new ReadOptions { Revision = index }, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (CompactedException compacted)
        {
            return compacted.CompactRevision ?? await FindCompactedAsync(path, index, cancellationToken).ConfigureAwait(false);
        }
        catch (RequestRefusedException refusal) when (refusal.Error == CoordinationError.PermissionDenied && !path.EndsWith('/'))
        {
            // The user may read only what is below the directory.
            return await FindOldestAsync(path + '/', index, cancellationToken).ConfigureAwait(false);
        }
        catch (RequestRefusedException future) when (future.Error == CoordinationError.FutureRevision)
        {
            return null;
        }
    }

    /// <summary>Returns the oldest revision, which the server reports only to watches.</summary>
    private async Task<long> FindCompactedAsync(string path, long index, CancellationToken cancellationToken)
    {
        try
        {
            var options = new WatchOptions { StartRevision = index };
            await foreach (var _ in _keys.Watches.WatchAsync(path, options, cancellationToken).ConfigureAwait(false))
            {
                break;
            }
        }
        catch (CompactedException compacted)
        {
            return compacted.CompactRevision ?? 0;
        }

        return 0;
    }

    private DateTimeOffset? ExpiryOf(NodeRequest request) => request.TimeToLive is { } duration ? time.GetUtcNow() + duration : null;

    /// <summary>Plans and commits a change. Repeats both if another client has changed the nodes in the meantime.</summary>
    private async Task<NodeEvent> ChangeAsync(
        NodeRequest request, NodeLease lease, Func<NodeLookup, StoredNode?> check, Func<NodeLookup, NodeChange> plan)
    {
        var began = time.GetTimestamp();
        do
        {
            var found = await _reader.FindAsync(request.Path, ReadOptions.Default).ConfigureAwait(false);
            await lease.PrepareAsync(check(found)).ConfigureAwait(false);
            var change = plan(found);
            var result = await _keys.KeyValues.When([.. change.Conditions]).Then([.. change.Operations]).CommitAsync()
                .ConfigureAwait(false);
            if (result.Succeeded && await lease.CompleteAsync().ConfigureAwait(false))
            {
                if (change.Temporary is { } key)
                {
                    await RemoveAsync(key, result.Revision).ConfigureAwait(false);
                }

                return change.Describe(result.Revision);
            }
        }
        while (time.GetElapsedTime(began) < options.RequestTimeout);

        throw new V2Exception(V2Error.Internal("etcdserver: request timed out"));
    }

    /// <summary>Deletes a key that only watchers needed, unless it was written again.</summary>
    private async Task RemoveAsync(Key key, long revision)
    {
        try
        {
            await _keys.KeyValues.When(Condition.ModRevision(key, Comparison.Equal, revision)).Then(Operation.Delete(key)).CommitAsync()
                .ConfigureAwait(false);
        }
        catch (CoordinationException)
        {
            // The change itself is committed. The next request that writes the node replaces the key.
        }
    }
}
