using System.Runtime.ExceptionServices;
using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Replication.Repairs;
using Coordination.Storage.Committing;
using Coordination.Storage.Files;
using Coordination.Storage.Wal;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Hosting;

/// <summary>
/// Creates, stops and deletes the replicas of a host, one at a time. The log decides which replicas exist: a store is created after the
/// log's record of the replica is durable, and deleted after the log has dropped it. Thread-safe.
/// </summary>
internal sealed class PartitionLifecycle(ReplicaFactory factory, GroupCommitter committer, Task<Exception> failed, ILogger logger)
    : IAsyncDisposable
{
    private readonly SemaphoreSlim _changing = new(1);
    private volatile HostedPartitions _hosted = HostedPartitions.None;
    private TaskCompletionSource _added = NewSignal();
    private bool _isClosed;

    /// <summary>Gets the current replicas.</summary>
    public HostedPartitions Hosted => _hosted;

    /// <summary>Gets a task that completes when a replica is added after this call.</summary>
    public Task Added => Volatile.Read(ref _added).Task;

    /// <summary>Opens a replica that is in the log, without starting it.</summary>
    public HostedPartition Open(PartitionId partition, RecoveredPartition recovered)
    {
        var hosted = factory.Open(partition, recovered);
        _hosted = _hosted.With(hosted);
        Interlocked.Exchange(ref _added, NewSignal()).SetResult();
        return hosted;
    }

    /// <summary>Creates a replica without starting it, first in the log, then its store.</summary>
    public async Task<HostedPartition> BeginAsync(PartitionId partition, RestoredState start)
    {
        await LogAsync(partition, start).ConfigureAwait(false);
        return await OpenAsync(partition, start).ConfigureAwait(false);
    }

    /// <summary>Creates and starts replicas, unless they exist. All are written to the log together, which takes one sync.</summary>
    /// <returns>The replicas in the same order.</returns>
    public Task<IReadOnlyList<PartitionReplica>> RunAsync(IReadOnlyList<(PartitionId Partition, RestoredState Start)> replicas) =>
        ChangeAsync<IReadOnlyList<PartitionReplica>>(async () =>
        {
            var missing = replicas.Where(each => _hosted.Find(each.Partition) is null).ToList();
            await Task.WhenAll(missing.Select(each => LogAsync(each.Partition, each.Start))).ConfigureAwait(false);
            await Task.WhenAll(missing.Select(async each =>
                (await OpenAsync(each.Partition, each.Start).ConfigureAwait(false)).Loop.Start())).ConfigureAwait(false);

            return [.. replicas.Select(each => _hosted.Find(each.Partition)!.Replica)];
        });

    /// <summary>Stops a replica permanently, and returns its last term, or null without a replica.</summary>
    public Task<ulong?> RetireAsync(PartitionId partition) => ChangeAsync<ulong?>(async () =>
        _hosted.Find(partition) is { } retired ? await retired.Loop.StopAsync().ConfigureAwait(false) : null);

    /// <summary>Stops and deletes a replica if it exists.</summary>
    public Task DropAsync(PartitionId partition) => ChangeAsync(async () =>
    {
        if (_hosted.Find(partition) is { } dropped)
        {
            await DropAsync(dropped).ConfigureAwait(false);
        }

        return true;
    });

    /// <summary>Copies the state of a replica with all entries of its log to a directory, and deletes the replica.</summary>
    public Task DetachAsync(PartitionId partition, string directory) => ChangeAsync(async () =>
    {
        if (_hosted.Find(partition) is { } detached)
        {
            if (!Directory.Exists(directory))
            {
                await LastEntries.ApplyAndStopAsync(detached.Loop).ConfigureAwait(false);
                RealFileSystem.Instance.CreateDirectory(Path.GetDirectoryName(directory)!);
                await ThreadPoolScheduler.Instance.RunAsync(() => detached.Storage.Export(directory)).ConfigureAwait(false);
            }

            await DropAsync(detached).ConfigureAwait(false);
        }

        return true;
    });

    /// <summary>Stops all replicas, makes their states durable unless they may be wrong, and closes stores and log.</summary>
    public async ValueTask DisposeAsync()
    {
        await _changing.WaitAsync().ConfigureAwait(false);
        try
        {
            if (_isClosed)
            {
                return;
            }

            _isClosed = true;
            await Task.WhenAll(_hosted.All.Select(static hosted => hosted.Loop.StopAsync())).ConfigureAwait(false);
            committer.Dispose();

            // The states are intact if an entry cannot be read. With the latest members in them, the next start can ask these.
            var failures = _hosted.All.Select(static hosted => hosted.Loop.Failed).Append(failed).Where(static each => each.IsCompleted);
            var flushes = (await Task.WhenAll(failures).ConfigureAwait(false)).All(static each => each is UnreadableEntryException);
            Close(flushes);
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <summary>
    /// Closes all stores, also those after one that fails. An open one would prevent the next host from using the folder.
    /// </summary>
    private void Close(bool flushes)
    {
        ExceptionDispatchInfo? first = null;
        foreach (var hosted in _hosted.All)
        {
            try
            {
                hosted.Close(flushes);
            }
            catch (Exception failure)
            {
                // Thrown after the other stores are closed.
                first ??= ExceptionDispatchInfo.Capture(failure);
            }
        }

        first?.Throw();
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task<T> ChangeAsync<T>(Func<Task<T>> change)
    {
        await _changing.WaitAsync().ConfigureAwait(false);
        try
        {
            ObjectDisposedException.ThrowIf(_isClosed, typeof(PartitionHost));
            return await change().ConfigureAwait(false);
        }
        finally
        {
            _changing.Release();
        }
    }

    private async Task DropAsync(HostedPartition dropped)
    {
        dropped.IsDropped = true;
        _hosted = _hosted.Without(dropped);
        await dropped.Loop.StopAsync().ConfigureAwait(false);
        await LogAsync(done => committer.DropPartition(dropped.Loop.Partition, done)).ConfigureAwait(false);
        dropped.Close(flush: false);
        dropped.Storage.Delete();
        ReplicaLog.Dropped(logger, dropped.Loop.Partition.Value);
    }

    private Task LogAsync(PartitionId partition, RestoredState start) =>
        LogAsync(done => committer.CreatePartition(partition, start.Snapshot, start.HardState, done));

    /// <summary>Creates the store of a replica that is in the log. If this fails, the log's record is removed.</summary>
    private async Task<HostedPartition> OpenAsync(PartitionId partition, RestoredState start)
    {
        try
        {
            return Open(partition, new RecoveredPartition(start.HardState, start.Snapshot, []));
        }
        catch
        {
            // Remove the record, because the next attempt creates it again.
            await LogAsync(done => committer.DropPartition(partition, done)).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Submits an operation to the log, and waits until it is durable.</summary>
    private async Task LogAsync(Action<Action> submit)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        submit(done.SetResult);
        await Task.WhenAny(done.Task, failed).ConfigureAwait(false);
        if (!done.Task.IsCompleted)
        {
            throw new IOException("The log could not be written.", await failed.ConfigureAwait(false));
        }
    }
}
