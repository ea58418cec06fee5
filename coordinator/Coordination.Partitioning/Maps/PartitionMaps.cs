using Coordination.Partitioning.Members;
using Coordination.Replication.Metadata;
using Coordination.StateMachine.Metadata;

namespace Coordination.Partitioning.Maps;

/// <summary>Provides the current map of this node, and rebuilds it when the cluster's metadata changes. Thread-safe.</summary>
internal sealed class PartitionMaps
{
    private static readonly TimeSpan CatchUpMax = TimeSpan.FromSeconds(2);

    private readonly ClusterMetadata _metadata;
    private readonly Func<MetadataSnapshot, IReadOnlyList<ulong>> _findMembers;
    private readonly Func<MetadataSnapshot, ulong?> _findWitness;
    private volatile PartitionMap _current;

    /// <param name="metadata">The cluster's metadata.</param>
    /// <param name="findMembers">Returns the members with data. All of them have a replica of partition 0.</param>
    /// <param name="findWitness">Returns the member that votes and has no data; null without one.</param>
    public PartitionMaps(
        ClusterMetadata metadata, Func<MetadataSnapshot, IReadOnlyList<ulong>> findMembers,
        Func<MetadataSnapshot, ulong?>? findWitness = null)
    {
        _findWitness = findWitness ?? (static _ => null);
        _metadata = metadata;
        _findMembers = findMembers;
        _current = Make(metadata.Current);
    }

    /// <summary>Gets the members that can have replicas.</summary>
    public IReadOnlyList<ulong> Members => Current.Hosts.All;

    /// <summary>Gets a value that indicates whether members were ever added or removed.</summary>
    public bool HaveMembersChanged => MemberRows.HaveChanged(_metadata.Current);

    /// <summary>What this node knows now.</summary>
    public PartitionMap Current
    {
        get
        {
            var metadata = _metadata.Current;
            var known = _current;
            if (metadata.Version > known.Version)
            {
                known = Make(metadata);
                _current = known;
            }

            return known;
        }
    }

    /// <summary>Waits for a map that may say something else than <paramref name="known"/>.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="InvalidOperationException">The replica of partition 0 stopped.</exception>
    public async Task<PartitionMap> WaitForChangeAsync(PartitionMap known, CancellationToken cancellationToken)
    {
        await _metadata.WaitForChangeAsync(known.Version, cancellationToken).ConfigureAwait(false);
        return Current;
    }

    /// <summary>Returns the map with all acknowledged changes, or the current one if the leader does not respond in time.</summary>
    public async Task<PartitionMap> CatchUpAsync()
    {
        Task read = _metadata.ReadAsync();
        await read.WaitAsync(CatchUpMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Current;
    }

    /// <summary>Returns the map in the metadata.</summary>
    public PartitionMap Of(MetadataSnapshot metadata) => Current is var known && known.Version == metadata.Version ? known : Make(metadata);

    private PartitionMap Make(MetadataSnapshot metadata)
    {
        var members = _findMembers(metadata);
        var first = new PartitionEntry { Id = 0, Prefix = [], Replicas = members, Stage = PartitionStage.Serving };
        ulong[] draining = [.. members.Where(member => MemberRows.IsDraining(metadata, member))];
        ulong[] witnesses = _findWitness(metadata) is { } witness && !MemberRows.IsDraining(metadata, witness) ? [witness] : [];
        var hosts = new ReplicaHosts([.. members.Except(draining)], draining, MemberRows.FindChangesVersion(metadata))
        {
            Witness = witnesses is [var only] ? only : null,
            Zones = MemberZones.Read(metadata, [.. members, .. witnesses]),
        };
        return PartitionMap.Of(
            metadata.Version, PartitionMapRows.Decode(metadata).Prepend(first), PartitionMapRows.DecodeNextId(metadata),
            PartitionMapRows.FindCounterVersion(metadata), hosts);
    }
}
