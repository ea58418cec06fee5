using System.Collections.Concurrent;
using Coordination.Silo.Contracts;
using Orleans;

namespace Coordination.Orleans;

/// <summary>
/// Chooses the grain for a call: that of the key's partition, at its leader for a write, and at this silo's own replica for a read if it
/// has one. Every grain serves every key, so an outdated choice only costs a hop. Thread-safe.
/// </summary>
internal sealed class StoreRoutes(Lazy<IGrainFactory> grains, bool isInSilo, TimeSpan connectTimeout, TimeProvider time)
{
    /// <summary>An older layout is still used while the next one is fetched.</summary>
    private static readonly TimeSpan LayoutAge = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<ulong, MemberLink> _links = new();
    private readonly ConcurrentDictionary<uint, ulong> _leaders = new();
    private readonly Lock _lock = new();
    private Task _fetching = Task.CompletedTask;
    private volatile StoreLayout? _layout;
    private volatile string _failure = "no silo has answered yet";
    private long _fetchedAt;

    public TimeProvider Time => time;

    /// <summary>Returns a member that responds, and the partition whose grain to call there.</summary>
    /// <param name="key">The first key of the call; empty for partition 0.</param>
    /// <param name="needsLeader">Whether the call is fastest at the leader.</param>
    /// <param name="cancellationToken">Cancels the choice.</param>
    /// <exception cref="Grpc.Core.RpcException">No member responds. Nothing was sent.</exception>
    public async ValueTask<(MemberLink Link, uint Partition)> ChooseAsync(
        ReadOnlyMemory<byte> key, bool needsLeader, CancellationToken cancellationToken)
    {
        var isOld = time.GetElapsedTime(Volatile.Read(ref _fetchedAt)) > LayoutAge;
        var fetching = isOld || _layout is null ? FetchAsync() : Task.CompletedTask;
        if (_layout is { } known && await FindAsync(known, key, needsLeader, cancellationToken).ConfigureAwait(false) is { } route)
        {
            return route;
        }

        // All members may have been replaced.
        await (fetching.IsCompleted ? FetchAsync() : fetching).WaitAsync(cancellationToken).ConfigureAwait(false);
        var layout = _layout ?? throw GrainFailures.NotSent(
            $"The grains of the store cannot be found ({_failure}). The cluster must be a coordinator's, or use UseEmbeddedCoordination.");
        await PingAllAsync(layout).WaitAsync(cancellationToken).ConfigureAwait(false);
        return await FindAsync(layout, key, needsLeader, cancellationToken).ConfigureAwait(false) ?? throw GrainFailures.NotSent(
            $"No member responds: {string.Join("; ", layout.Silos.Keys.Select(member => GetLink(member).Failure).Distinct())}");
    }

    /// <summary>Records the leader that a grain has named.</summary>
    public void Learn(uint partition, ulong leader)
    {
        if (leader != 0 && _leaders.GetValueOrDefault(partition) != leader)
        {
            _leaders[partition] = leader;
        }
    }

    private static StorePartition OwnerOf(StoreLayout layout, ReadOnlySpan<byte> key)
    {
        var owner = layout.Partitions[0];
        foreach (var partition in layout.Partitions)
        {
            if (partition.Prefix.Length > owner.Prefix.Length && key.StartsWith(partition.Prefix))
            {
                owner = partition;
            }
        }

        return owner;
    }

    private async ValueTask<(MemberLink, uint)?> FindAsync(
        StoreLayout layout, ReadOnlyMemory<byte> key, bool needsLeader, CancellationToken cancellationToken)
    {
        var owner = OwnerOf(layout, key.Span);
        foreach (var member in GetCandidates(layout, owner, needsLeader))
        {
            var link = GetLink(member);
            if (link.Failure is not null)
            {
                link.Revisit();
            }
            else if (link.IsTrusted || await link.PingAsync().WaitAsync(cancellationToken).ConfigureAwait(false))
            {
                return (link, owner.Replicas.Contains(member) ? owner.Id : 0);
            }
        }

        return null;
    }

    /// <summary>Returns the members in the order of preference. Some appear twice.</summary>
    private IEnumerable<ulong> GetCandidates(StoreLayout layout, StorePartition owner, bool needsLeader)
    {
        if (isInSilo && !needsLeader && owner.Replicas.Contains(layout.Member))
        {
            yield return layout.Member;
        }

        // A witness can lead for a moment, and has no grains.
        var leader = _leaders.GetValueOrDefault(owner.Id, owner.Leader);
        if (owner.Replicas.Contains(leader))
        {
            yield return leader;
        }

        foreach (var member in owner.Replicas.Concat(layout.Partitions[0].Replicas))
        {
            yield return member;
        }
    }

    /// <summary>Completes when a member serves, or none does.</summary>
    private async Task PingAllAsync(StoreLayout layout)
    {
        List<Task<bool>> pings = [.. layout.Silos.Keys.Select(member => GetLink(member).PingAsync())];
        while (pings.Count > 0 && await Task.WhenAny(pings).ConfigureAwait(false) is var ping && !await ping.ConfigureAwait(false))
        {
            pings.Remove(ping);
        }
    }

    private MemberLink GetLink(ulong member) => _links.TryGetValue(member, out var link)
        ? link
        : _links.GetOrAdd(member, new MemberLink(member, grains.Value, connectTimeout, time));

    private Task FetchAsync()
    {
        lock (_lock)
        {
            return _fetching.IsCompleted ? _fetching = Task.Run(AskAsync) : _fetching;
        }
    }

    private async Task AskAsync()
    {
        try
        {
            var asking = StoreGrains.GetLayout(grains.Value).FindAsync();
            asking.Ignore();
            if (await asking.WaitAsync(connectTimeout, time).ConfigureAwait(false) is not { } layout)
            {
                _failure = "no silo has the data";
                return;
            }

            _layout = layout;
            foreach (var removed in _links.Keys.Except(layout.Silos.Keys))
            {
                _links.TryRemove(removed, out _);
            }

            foreach (var dropped in _leaders.Keys.Except(layout.Partitions.Select(static partition => partition.Id)))
            {
                _leaders.TryRemove(dropped, out _);
            }
        }
        catch (Exception failure)
        {
            // The last layout stays in use. Callers get the reason if there is none.
            _failure = GrainFailures.ReasonOf(failure);
        }
        finally
        {
            Volatile.Write(ref _fetchedAt, time.GetTimestamp());
        }
    }
}
