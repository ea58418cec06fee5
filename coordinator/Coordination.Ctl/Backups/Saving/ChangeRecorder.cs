using Coordination.Client;
using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Partitioning;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Ctl.Backups.Saving;

/// <summary>
/// Saves the changes since a position as one file. It reads the current revision of each partition, and then the history up to there. So
/// each file ends with whole transactions, and the time in its name does not depend on how long the reading takes. Used once.
/// </summary>
internal sealed class ChangeRecorder(BackupArchive archive, Connection connection, SavedPosition position)
{
    /// <summary>The time to live for a lease that has ended before it was read. Its keys were about to be deleted.</summary>
    private const long EndedLeaseSeconds = 5;

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(1);

    private readonly HashSet<long> _leases = [];

    /// <summary>Returns the new position; null if the changes are compacted or the partitions have changed.</summary>
    public async Task<SavedPosition?> RunAsync(CancellationToken cancellationToken)
    {
        var revisions = await position.Layout.ReadRevisionsAsync(connection);
        var now = BackupTime.Now();
        if (!position.Layout.IsSameAs(await PartitionLayout.ReadAsync(connection))
            || revisions.Any(partition => partition.Value < position.Revisions[partition.Key]))
        {
            return null;
        }

        KeySlice[] changed = [.. position.Layout.Slices.Where(slice => revisions[slice.Partition] > position.Revisions[slice.Partition])];
        if (changed.Length == 0)
        {
            return position;
        }

        // The watches use the server that has just responded. If one breaks, the whole attempt fails, because the file has a part of it.
        (var server, var headers) = await connection.OpenAsync(static (server, headers) => Task.FromResult((server, headers)), default);
        using var scratch = new ScratchFolder();
        var path = scratch.NewPath();
        using (var changes = new ChangeFile(path, position.File))
        {
            foreach (var slice in changed)
            {
                if (!await TryCopyAsync(server, headers, slice, revisions[slice.Partition], changes, cancellationToken))
                {
                    return null;
                }
            }

            changes.Finish();
        }

        // The order of the files stays correct if the clock is set back.
        var file = position.File.Next(now > position.File.Time ? now : position.File.Time.AddMilliseconds(1));
        await archive.UploadAsync(path, file, cancellationToken);
        await archive.ReadAsync(file, scratch, static copy => ChangeFile.Read(copy), cancellationToken);
        return position with { File = file, Revisions = revisions };
    }

    /// <summary>Copies the changes of a slice up to a revision. Returns false if they are compacted.</summary>
    private async Task<bool> TryCopyAsync(
        Endpoint server, Metadata headers, KeySlice slice, long last, ChangeFile changes, CancellationToken cancellationToken)
    {
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        silence.CancelAfter(SilenceMax);
        using var stream = server.Watches.Watch(headers, cancellationToken: silence.Token);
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
