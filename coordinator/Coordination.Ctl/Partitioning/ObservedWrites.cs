using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Keys;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Ctl.Partitioning;

/// <summary>The writes to the folders of one partition. A write is a revision, however many keys it changes.</summary>
/// <param name="parent">The prefix of all folders.</param>
internal sealed class ObservedWrites(ByteString parent)
{
    private readonly Lock _lock = new();

    public FolderLoad Folders { get; } = new(parent);

    /// <summary>Gets two folders that one transaction has written to; null if none did.</summary>
    public (ByteString First, ByteString Second)? Connected { get; private set; }

    /// <summary>Counts the writes to keys of the partition from a revision on, until it is cancelled.</summary>
    /// <exception cref="CommandException">The server ended the watch.</exception>
    public async Task FollowAsync(Connection connection, KeySlice slice, long revision, CancellationToken end)
    {
        var request = new WatchCreateRequest { Key = slice.Start, RangeEnd = slice.End, StartRevision = revision };
        try
        {
            await foreach (var response in WatchFollower.FollowAsync(connection, request, KeySlice.HeadersOfWatch, end))
            {
                if (response.Canceled)
                {
                    var reason = response.CancelReason.Length > 0 ? response.CancelReason : "the history was compacted meanwhile";
                    throw new CommandException(ExitCode.Error, $"the writes cannot be counted: {reason}");
                }

                Add(response.Events);
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or RpcException && end.IsCancellationRequested)
        {
            // The time is over.
        }
    }

    /// <summary>Counts whole revisions. Thread-safe.</summary>
    public void Add(IEnumerable<Event> changes)
    {
        lock (_lock)
        {
            foreach (var write in changes.GroupBy(static change => change.Kv.ModRevision))
            {
                Folders.Add(write.First().Kv.Key, 1);

                // Deletions do not count: the end of a lease deletes keys in many folders, and also does that across partitions.
                var folders = write.Where(static change => change.Type == Event.Types.EventType.Put)
                    .Select(change => Folders.FolderOf(change.Kv.Key)).Distinct().Take(2);
                if (folders.ToArray() is [{ } first, { } second])
                {
                    Connected ??= (first, second);
                }
            }
        }
    }
}
