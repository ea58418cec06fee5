using System.Globalization;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Replication.Hosting;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;
using Coordination.StateMachine.Store;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// Moves the keys of a partition that has lost its majority to a new partition. The member with the last replica runs it. Every step can be
/// repeated. The lost partition's number is never used again, so its other replicas cannot take part in anything when they return. From any
/// thread.
/// </summary>
internal sealed partial class PartitionRepair
{
    private const int PartKeysMax = 1000;
    private const long PartBytesMax = 512 * 1024;

    private readonly PartitionHost _host;
    private readonly PartitionMapEditor _editor;
    private readonly PartitionStores _stores;
    private readonly PartitionCreation _creation;
    private readonly RevisionRaise _raise;
    private readonly string _directory;
    private readonly ILogger _logger;

    /// <summary>Deletes the copies of repairs that have ended.</summary>
    public PartitionRepair(
        PartitionHost host, PartitionMapEditor editor, PartitionMaps maps, PartitionStores stores, PartitionCreation creation,
        RevisionRaise raise, EtcdServiceOptions options, ILogger<PartitionRepair> logger)
    {
        _host = host;
        _editor = editor;
        _stores = stores;
        _creation = creation;
        _raise = raise;
        _directory = Path.Combine(Path.GetFullPath(options.DataDirectory), "repairs");
        _logger = logger;
        HashSet<string> needed =
        [
            .. maps.Current.All.Where(static entry => entry is { Stage: PartitionStage.Creating, Repair: not null })
                .Select(entry => CopyOf(entry.Id)),
        ];
        foreach (var copy in Directory.Exists(_directory) ? Directory.GetDirectories(_directory) : [])
        {
            if (!needed.Contains(copy))
            {
                Directory.Delete(copy, recursive: true);
            }
        }
    }

    /// <summary>Runs the remaining steps until the new partition serves requests.</summary>
    /// <exception cref="RefusedException">A member did not respond; run it again.</exception>
    /// <exception cref="IOException">The state cannot be copied or read.</exception>
    public async Task RunAsync(uint partition)
    {
        var map = await _editor.ReadAsync().ConfigureAwait(false);
        if (map.Find(partition) is not { Stage: PartitionStage.Creating, Repair: { } lost } entry || lost.Member != _host.MemberId)
        {
            return;
        }

        var copy = CopyOf(partition);
        await _host.DetachAsync(lost.Id, copy).ConfigureAwait(false);
        if (!await _creation.AwaitReplicaAsync(partition).ConfigureAwait(false))
        {
            return;
        }

        using (var source = DetachedState.Open(copy))
        {
            // The surrounding partition rejects requests for the keys as before, and now names the new owner. Its own history is compacted.
            var around = _stores.For(map.ParentOf(entry.Prefix));
            await ApplyAsync(around, new AdoptPrefixCommand(entry.Prefix, lost.Id, 0, [new Delegation(entry.Prefix, partition, 0, [])]))
                .ConfigureAwait(false);
            var target = _stores.For(entry);
            var inner = MoveSteps.DelegationsInside(entry.Prefix, map);
            await CopyAsync(source, partition, target, inner).ConfigureAwait(false);

            // Clients may have seen later revisions than this replica has. Watches from earlier revisions end as compacted.
            var revision = _raise.ChooseFloor(source.View.Revision);
            await ApplyAsync(target, new ServeCommand(revision, inner)).ConfigureAwait(false);
            LogRepaired(partition, PartitionRefusals.NameOf(entry.Prefix), lost.Id, source.View.KeyCount, revision);
        }

        await _editor.ReplaceAsync(
            partition,
            static entry => entry.Stage == PartitionStage.Creating ? entry with { Stage = PartitionStage.Serving, Repair = null } : null)
            .ConfigureAwait(false);
        Directory.Delete(copy, recursive: true);
    }

    private string CopyOf(uint partition) => Path.Combine(_directory, partition.ToString(CultureInfo.InvariantCulture));

    private static async Task ApplyAsync(IPartitionStore store, Command command)
    {
        var outcome = await store.ApplyAsync(command).ConfigureAwait(false);
        if (outcome.Error != ApplyError.None)
        {
            throw PartitionRefusals.Refuse(RefusalKind.Unavailable, $"a step of a repair was refused ({outcome.Error})");
        }
    }

    /// <summary>Copies the keys that the new partition does not have yet.</summary>
    private async Task CopyAsync(DetachedState source, uint partition, IPartitionStore target, Delegation[] inner)
    {
        var leases = new Dictionary<long, bool> { [0] = true };
        var progress = await target.ReadProgressAsync().ConfigureAwait(false);
        (var chunk, var last) = (progress.Chunk, progress.LastKey);
        while (progress.Phase == PartitionPhase.Receiving && ReadPart(source, last) is { Count: > 0 } keys)
        {
            last = keys[^1].Key.ToArray();
            await AttachAsync(keys, partition, leases).ConfigureAwait(false);

            // Keys whose lease has ended since go with it. A replica that has missed a creation still has the inner partition's keys.
            StoredVersion[] kept =
                [.. keys.Where(key => leases[key.Lease] && !Array.Exists(inner, other => key.Key.Span.StartsWith(other.Prefix)))];
            if (kept.Length > 0)
            {
                await ApplyAsync(target, new ReceiveCommand(chunk, kept)).ConfigureAwait(false);
                chunk++;
            }
        }
    }

    private static IReadOnlyList<StoredVersion> ReadPart(DetachedState source, byte[] last) =>
        source.View.ReadPart(KeyRange.OfPrefix([]), source.View.Revision, last, PartKeysMax, PartBytesMax)
        ?? throw new IOException("The copy of a lost partition lacks the values of keys.");

    /// <summary>Registers the new partition in partition 0 for the leases of some keys, and notes which leases still exist.</summary>
    private async Task AttachAsync(IReadOnlyList<StoredVersion> keys, uint partition, Dictionary<long, bool> leases)
    {
        long[] added = [.. keys.Select(static key => key.Lease).Distinct().Where(lease => !leases.ContainsKey(lease))];
        var outcomes = await Task.WhenAll(
            added.Select(lease => _stores.Default.ApplyAsync(new LeaseAttachCommand(lease, partition)).AsTask())).ConfigureAwait(false);
        for (var i = 0; i < added.Length; i++)
        {
            leases[added[i]] = outcomes[i].Error switch
            {
                ApplyError.None => true,
                ApplyError.LeaseNotFound => false,
                var error => throw PartitionRefusals.Refuse(RefusalKind.Unavailable, $"a lease could not be attached ({error})"),
            };
        }
    }

    [LoggerMessage(
        3065, LogLevel.Warning,
        "partition {Partition} with the prefix {Prefix} replaces partition {Lost}, which has lost its majority: it has {Keys} keys of the "
        + "replica here, and begins at revision {Revision}")]
    private partial void LogRepaired(uint partition, string prefix, uint lost, long keys, long revision);
}
