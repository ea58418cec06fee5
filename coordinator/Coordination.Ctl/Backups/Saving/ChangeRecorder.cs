using Coordination.Client;
using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Partitioning;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Ctl.Backups.Saving;

/// <summary>
/// Saves the changes since a position as one file. It reads the current revision of each partition, and then the history up to there. So
/// each file ends with whole transactions, and the time in its name does not depend on how long the reading takes. The file is then fetched
/// again and replayed as in a restore. Used once.
/// </summary>
internal sealed class ChangeRecorder(BackupArchive archive, Connection connection, SavedPosition position)
{
    /// <summary>The time to live for a lease that has ended before it was read. Its keys were about to be deleted.</summary>
    private const long EndedLeaseSeconds = 5;

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(1);

    private readonly HashSet<long> _leases = [];

    /// <summary>Returns the new position, or the old one with a <see cref="SavedPosition.Gap"/>.</summary>
    public async Task<SavedPosition> RunAsync(CancellationToken cancellationToken)
    {
        var revisions = await position.Layout.ReadRevisionsAsync(connection);
        var now = BackupTime.Now();
        if (!position.Layout.IsSameAs(await PartitionLayout.ReadAsync(connection)))
        {
            return position with { Gap = "the cluster has changed its partitions" };
        }

        if (revisions.Any(partition => partition.Value < position.Revisions[partition.Key]))
        {
            return position with { Gap = "the cluster has a lower revision than the saved one" };
        }

        KeySlice[] changed = [.. position.Layout.Slices.Where(slice => revisions[slice.Partition] > position.Revisions[slice.Partition])];
        if (changed.Length == 0)
        {
            return position;
        }

        (var cluster, var keyCount) = await CountKeysAsync(revisions);
        if (cluster != position.Cluster)
        {
            return position with { Gap = "the cluster has another id" };
        }

        // The watches use the server that has just responded. If one breaks, the whole attempt fails, because the file has a part of it.
        (var server, var headers) = await connection.OpenAsync(static (server, headers) => Task.FromResult((server, headers)));
        using var scratch = new ScratchFolder();
        var path = scratch.NewPath();
        using (var changes = new ChangeFile(path, position.File))
        {
            foreach (var slice in changed)
            {
                if (!await TryCopyAsync(server, headers, slice, revisions[slice.Partition], changes, cancellationToken))
                {
                    return position with { Gap = "the cluster has compacted them" };
                }
            }

            changes.Finish();
        }

        // The order of the files stays correct if the clock is set back.
        var file = position.File.Next(now > position.File.Time ? now : position.File.Time.AddMilliseconds(1));
        await archive.UploadAsync(path, file, cancellationToken);
        return await CheckAsync(file, scratch, keyCount, cancellationToken) is { } problem
            ? position with { Gap = problem }
            : position with { File = file, Revisions = revisions };
    }

    /// <summary>Returns the id of the cluster, and its number of keys at the revisions; null if one of them is compacted already.</summary>
    private async Task<(ulong Cluster, long? KeyCount)> CountKeysAsync(Dictionary<uint, long> revisions)
    {
        (var cluster, var count) = (position.Cluster, 0L);
        try
        {
            foreach (var slice in position.Layout.Slices)
            {
                var request = new RangeRequest
                {
                    Key = slice.Start,
                    RangeEnd = slice.End,
                    Revision = revisions[slice.Partition],
                    CountOnly = true,
                };
                var response = await connection.CallAsync((server, call) => server.KeyValues.RangeAsync(request, call));
                (cluster, count) = (response.Header.ClusterId, count + response.Count);
            }

            return (cluster, count);
        }
        catch (RpcException error) when (error.StatusCode == StatusCode.OutOfRange)
        {
            return (cluster, null);
        }
    }

    /// <summary>Replays a stored file. Returns the error, or null if the file is correct.</summary>
    private async Task<string?> CheckAsync(BackupFile file, ScratchFolder scratch, long? keyCount, CancellationToken cancellationToken)
    {
        string? problem;
        try
        {
            // A damaged file fails the attempt before it changes the trial, so the next attempt can repeat these changes.
            problem = Replay(await archive.ReadAsync(file, scratch, Verify, cancellationToken), keyCount);
        }
        catch (CommandException)
        {
            await DiscardAsync(file);
            throw;
        }

        if (problem is not null)
        {
            await DiscardAsync(file);
        }

        return problem;

        static string Verify(string path)
        {
            ChangeFile.Read(path);
            return path;
        }
    }

    private string? Replay(string path, long? keyCount)
    {
        try
        {
            ChangeFile.Read(path, position.Trial.AddLease, position.Trial.Apply);
            return keyCount is null || keyCount == position.Trial.KeyCount
                ? null
                : $"a restore would have {position.Trial.KeyCount} keys instead of {keyCount}";
        }
        catch (Exception failure) when (failure is InvalidDataException or IOException)
        {
            return $"a restore would fail: {failure.Message.TrimEnd('.')}";
        }
    }

    /// <summary>Deletes a bad file, which a restore would take as the newest one. The caller reports the first failure.</summary>
    private async Task DiscardAsync(BackupFile file) =>
        await archive.DeleteAsync(file, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Copies the changes of a slice up to a revision. Returns false if they are compacted.</summary>
    private async Task<bool> TryCopyAsync(
        Endpoint server, Metadata headers, KeySlice slice, long last, ChangeFile changes, CancellationToken cancellationToken)
    {
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        silence.CancelAfter(SilenceMax);
        using var stream = server.Watches.Watch(KeySlice.HeadersOfWatch(headers), cancellationToken: silence.Token);
        var first = position.Revisions[slice.Partition] + 1;
        var request = new WatchCreateRequest { Key = slice.Start, RangeEnd = slice.End, StartRevision = first };
        await stream.RequestStream.SendAsync(new WatchRequest { CreateRequest = request }, silence.Token);
        for (var reached = first - 1; reached < last;)
        {
            var response = await ReadAsync(stream, silence.Token);
            if (response.Canceled)
            {
                return response.CompactRevision > 0 ? false : throw new IOException($"The watch was canceled: {response.CancelReason}");
            }

            foreach (var change in response.Events.Where(change => change.Kv.ModRevision <= last))
            {
                await AddAsync(changes, change);
            }

            var end = response.Events.Count > 0 ? response.Events[^1].Kv.ModRevision : response.Created ? 0 : response.Header.Revision;
            if (end > reached)
            {
                reached = end;
                silence.CancelAfter(SilenceMax);
            }
        }

        return true;
    }

    private async Task<WatchResponse> ReadAsync(
        AsyncDuplexStreamingCall<WatchRequest, WatchResponse> stream, CancellationToken cancellationToken)
    {
        // With one partition, each revision has an event. With several, only a progress notification shows that a slice has no more.
        var next = stream.ResponseStream.MoveNext(cancellationToken);
        while (position.Layout.IsSplit && await Task.WhenAny(next, Task.Delay(ProgressInterval, cancellationToken)) != next)
        {
            await stream.RequestStream.SendAsync(new WatchRequest { ProgressRequest = new WatchProgressRequest() }, cancellationToken);
        }

        return await next ? stream.ResponseStream.Current : throw new IOException("The server ended the watch.");
    }

    private async Task AddAsync(ChangeFile changes, Event change)
    {
        if (change.Kv.Lease != 0 && _leases.Add(change.Kv.Lease))
        {
            var request = new LeaseTimeToLiveRequest { ID = change.Kv.Lease };
            var lease = await connection.CallAsync((server, call) => server.Leases.LeaseTimeToLiveAsync(request, call));
            changes.Add(new LeaseGrantRequest { ID = request.ID, TTL = lease.GrantedTTL > 0 ? lease.GrantedTTL : EndedLeaseSeconds });
        }

        changes.Add(change);
    }
}
