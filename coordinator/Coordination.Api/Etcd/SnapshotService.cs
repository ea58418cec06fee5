using System.Globalization;
using System.Security.Cryptography;
using Coordination.Api.Requests;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Routing;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Snapshots;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Store;
using Coordination.Storage.Checkpoints;
using Coordination.Storage.Files;
using Coordination.Storage.State;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Etcd;

/// <summary>
/// Snapshots of etcd's Maintenance service: streams a consistent copy of the store in etcd's own format, followed by its digest. The copy
/// is made from hard links in the data directory, which are deleted with the call, or at the next start after a crash.
/// </summary>
internal sealed class SnapshotService
{
    /// <summary>The size of messages, as in etcd.</summary>
    private const int ChunkBytes = 32 * 1024;

    /// <summary>The number of messages that go to the connection together, which takes less processor time.</summary>
    private const int ChunksPerFlush = 4;

    /// <summary>The memory of the store that reads the copy.</summary>
    private const long CacheBytes = 4 << 20;

    /// <summary>The number of attempts with each replica of a partition.</summary>
    private const int AttemptsMax = 3;

    /// <summary>
    /// The speed of a snapshot while the processors are busy. It needs about half a core. A late backup is a risk, so the speed is close
    /// to etcd's, which has no limit.
    /// </summary>
    private const long BytesPerSecondMin = 128 << 20;

    /// <summary>Measuring takes about this part of the processor time of sending.</summary>
    private const int MeasuredPart = 4;

    private static readonly TimeSpan MoveInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan StallMax = TimeSpan.FromSeconds(10);

    private readonly LocalPartition _partition;
    private readonly PartitionMaps _maps;
    private readonly PartitionMapEditor _editor;
    private readonly PartitionParts _parts;
    private readonly ServiceMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly TimeSpan _requestTimeout;
    private readonly string _directory;
    private int _begun;
    private int _running;

    /// <summary>Deletes the copies that a killed process left behind.</summary>
    public SnapshotService(
        LocalPartition partition, PartitionMaps maps, PartitionMapEditor editor, PartitionParts parts, EtcdServiceOptions options,
        ServiceMetrics metrics, TimeProvider time)
    {
        _time = time;
        _partition = partition;
        _maps = maps;
        _editor = editor;
        _parts = parts;
        _requestTimeout = options.RequestTimeout;
        _metrics = metrics;

        // Earlier releases left their unfinished snapshots under this name.
        _directory = Path.Combine(Path.GetFullPath(options.DataDirectory), "backups");
        Remove(_directory);
    }

    public async Task SnapshotAsync(IAsyncStreamWriter<SnapshotResponse> responses, CancellationToken cancellationToken)
    {
        try
        {
            // Buffers also grow with the largest value. A small member must still make one backup, so only further ones count that.
            using var reserved = Interlocked.Increment(ref _running) == 1
                ? CallMemory.Current?.OpenWatch(CacheBytes)
                : CallMemory.Current?.OpenWatch(4 * CacheBytes, Priority.Bulk);
            await CopyAndSendAsync(responses, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }

    private async Task CopyAndSendAsync(IAsyncStreamWriter<SnapshotResponse> responses, CancellationToken cancellationToken)
    {
        var copy = Path.Combine(_directory, Interlocked.Increment(ref _begun).ToString(CultureInfo.InvariantCulture));
        RealFileSystem.Instance.CreateDirectory(_directory);
        using var others = new SnapshotKeys(copy + ".keys");
        var pace = new CopyPace(BytesPerSecondMin, new ProcessorTime().ReadIdle, _time);
        try
        {
            var isSplit = await CopyAsync(copy, others, pace, cancellationToken).ConfigureAwait(false);
            var leases = await ReadLeasesAsync(others.Leases).ConfigureAwait(false);
            SnapshotWriter Describe(IStateStore store) => new(store, others.Read, leases, isSplit);
            await _metrics.SnapshotAsync(() => SendAsync(copy, Describe, pace, responses, cancellationToken)).ConfigureAwait(false);
        }
        catch (DiskFullException)
        {
            throw EtcdErrors.Refuse(EtcdErrors.DiskFull);
        }
        finally
        {
            Remove(copy);
        }
    }

    private async Task SendAsync(
        string copy, Func<IStateStore, SnapshotWriter> describe, CopyPace pace, IAsyncStreamWriter<SnapshotResponse> responses,
        CancellationToken cancellationToken)
    {
        var options = new StateStoreOptions { BlockCacheBytes = CacheBytes, MemtableBytes = CacheBytes, MergesFiles = false };
        using var store = RocksDbStateStore.Open(copy, options);
        var snapshot = describe(store);
        long measured = 0;
        foreach (var length in snapshot.Measure())
        {
            await pace.TakeAsync((length - measured) / MeasuredPart, cancellationToken).ConfigureAwait(false);
            measured = length;
        }

        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffered = new WriteOptions(WriteFlags.BufferHint);
        var remaining = snapshot.Length;
        var sent = 0;
        using var stalled = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        foreach (var chunk in Split(snapshot.Write()))
        {
            await pace.TakeAsync(chunk.Length, cancellationToken).ConfigureAwait(false);
            digest.AppendData(chunk);
            remaining -= chunk.Length;
            sent++;
            responses.WriteOptions = sent % ChunksPerFlush == 0 ? null : buffered;
            await WaitForClientAsync(responses.WriteAsync(Part(chunk, remaining), stalled.Token), stalled).ConfigureAwait(false);
        }

        responses.WriteOptions = null;
        await responses.WriteAsync(Part(digest.GetHashAndReset(), 0), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Ends the stream of a client that has stopped reading if the disk is full, because the copy keeps deleted files.</summary>
    private async Task WaitForClientAsync(Task write, CancellationTokenSource stalled)
    {
        while (!write.IsCompleted)
        {
            await write.WaitAsync(StallMax, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!write.IsCompleted && _partition.Replica.Disk != DiskState.Free)
            {
                await stalled.CancelAsync().ConfigureAwait(false);
            }
        }

        await write.ConfigureAwait(false);
    }

    /// <summary>Collects pages to messages. Each message keeps its bytes until it is sent, so each gets its own.</summary>
    private static IEnumerable<byte[]> Split(IEnumerable<ReadOnlyMemory<byte>> pages)
    {
        var chunk = new byte[ChunkBytes];
        var used = 0;
        foreach (var page in pages)
        {
            for (var rest = page; !rest.IsEmpty;)
            {
                var count = Math.Min(ChunkBytes - used, rest.Length);
                rest[..count].CopyTo(chunk.AsMemory(used));
                rest = rest[count..];
                used += count;
                if (used == ChunkBytes)
                {
                    yield return chunk;
                    chunk = new byte[ChunkBytes];
                    used = 0;
                }
            }
        }

        if (used > 0)
        {
            yield return chunk[..used];
        }
    }

    /// <summary>A message of the stream. As in etcd, without a header.</summary>
    private static SnapshotResponse Part(ReadOnlyMemory<byte> bytes, long remaining) => new()
    {
        Blob = UnsafeByteOperations.UnsafeWrap(bytes),
        RemainingBytes = (ulong)remaining,
        Version = EtcdVersion.Storage,
    };

    private static void Remove(string directory)
    {
        if (Directory.Exists(directory))
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    /// <summary>
    /// Copies partition 0, and collects the keys of the others. Repeats that if keys have moved between partitions in the meantime, because
    /// they could be missing. Returns whether there are other partitions.
    /// </summary>
    /// <exception cref="RpcException">A partition has no replica that responds, or its keys are being moved for too long.</exception>
    private async Task<bool> CopyAsync(string copy, SnapshotKeys keys, CopyPace pace, CancellationToken cancellationToken)
    {
        var began = _time.GetTimestamp();
        while (true)
        {
            var map = await ReadMapAsync().ConfigureAwait(false);
            if (map.All.FirstOrDefault(static entry => !entry.IsRouted || entry.KeepsKeys) is not { } moving)
            {
                Remove(copy);
                await _partition.Replica.CheckpointAsync(copy).ConfigureAwait(false);
                keys.Length = 0;
                PartitionEntry? unread = null;
                foreach (var entry in map.All.Where(static entry => entry.Id != 0))
                {
                    if (!await TryCollectAsync(entry, keys, pace, cancellationToken).ConfigureAwait(false))
                    {
                        unread = entry;
                        break;
                    }
                }

                var later = map.WasEverSplit ? await ReadMapAsync().ConfigureAwait(false) : _maps.Current;
                if (later.NextId == map.NextId && later.All.Select(static entry => (entry.Id, entry.IsRouted, entry.KeepsKeys))
                    .SequenceEqual(map.All.Select(static entry => (entry.Id, entry.IsRouted, entry.KeepsKeys))))
                {
                    if (unread is not null)
                    {
                        throw EtcdErrors.Refuse(EtcdErrors.NoReplicaForSnapshot(unread.Id));
                    }

                    return map.All.Count > 1;
                }
            }
            else if (_time.GetElapsedTime(began) > _requestTimeout)
            {
                throw EtcdErrors.Refuse(EtcdErrors.KeysMove(moving.Id));
            }

            await Task.Delay(MoveInterval, _time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Reads the leases of collected keys, which can be newer than the copy of partition 0. This replica has them, because it has read the
    /// latest map after the keys.
    /// </summary>
    private async Task<IReadOnlyList<StoredLease>> ReadLeasesAsync(IReadOnlySet<long> ids) => ids.Count == 0
        ? []
        : [.. (await _partition.QueryAsync(static state => state.Leases).ConfigureAwait(false)).Where(lease => ids.Contains(lease.Id))];

    /// <summary>Reads the latest map if the cluster has its majority. Otherwise the map does not change.</summary>
    private async Task<PartitionMap> ReadMapAsync()
    {
        try
        {
            return _maps.Current.WasEverSplit ? await _editor.ReadAsync().ConfigureAwait(false) : _maps.Current;
        }
        catch (RefusedException)
        {
            return _maps.Current;
        }
    }

    /// <summary>Adds the keys of a partition, from the first replica that can send all of them. Returns false if none can.</summary>
    private async Task<bool> TryCollectAsync(PartitionEntry entry, SnapshotKeys keys, CopyPace pace, CancellationToken cancellationToken)
    {
        var start = keys.Length;

        // A compaction can remove a revision while it is read; the next attempt reads a later one.
        foreach (var member in Enumerable.Repeat(_parts.FindSources(entry), AttemptsMax).SelectMany(static members => members))
        {
            try
            {
                var end = start;
                await foreach (var part in _parts.ReadAsync(entry, member, cancellationToken).ConfigureAwait(false))
                {
                    if (!_partition.Replica.HasTemporarySpace(part.Sum(static key => (long)key.CalculateSize())))
                    {
                        throw EtcdErrors.Refuse(EtcdErrors.NoSpaceForSnapshot);
                    }

                    keys.Add(part);
                    await pace.TakeAsync(keys.Length - end, cancellationToken).ConfigureAwait(false);
                    end = keys.Length;
                }

                return true;
            }
            catch (RefusedException)
            {
                keys.Length = start;
            }
        }

        return false;
    }
}
