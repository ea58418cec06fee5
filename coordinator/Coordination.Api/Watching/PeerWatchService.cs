using System.Globalization;
using Coordination.Api.Calls;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Watching;
using Grpc.Core;

namespace Coordination.Api.Watching;

/// <summary>
/// etcd's Watch service for other members, on the peer port. A call watches the partition in its metadata. It ends when the local replica
/// stops or loses its leader. Unlike clients, members are also notified when watched keys move to another partition.
/// </summary>
internal sealed class PeerWatchService(PeerWatches watches, TimeProvider time)
{
    /// <summary>
    /// The number of checks without a leader after which calls end. An isolated replica would otherwise send no events to the other member
    /// forever.
    /// </summary>
    private const int LeaderlessChecksMax = 3;

    private static readonly TimeSpan LeaderCheckInterval = TimeSpan.FromSeconds(1);

    public async Task WatchAsync(
        IAsyncStreamReader<WatchRequest> requestStream, IServerStreamWriter<WatchResponse> responseStream, ServerCallContext context)
    {
        watches.Network.Check(context.RequestHeaders);
        var isNamed = uint.TryParse(
            context.RequestHeaders.GetValue(PeerWatches.PartitionKey), NumberStyles.None, CultureInfo.InvariantCulture, out var partition);
        if (!isNamed || watches.Find(partition) is not { } replica)
        {
            throw EtcdErrors.Refuse(EtcdErrors.NoReplica);
        }

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        using var stream = replica.Watches.OpenStream();
        stream.Dropped = () => _ = ending.CancelAsync();
        await using var closing = ending.Token.UnsafeRegister(static stream => ((WatchStream)stream!).Dispose(), stream)
            .ConfigureAwait(false);
        var reading = ReadAsync(requestStream, stream, ending.Token);
        var looking = AwaitLossOfLeaderAsync(replica, ending);
        try
        {
            await SendAsync(replica, stream, context, ending.Token).ConfigureAwait(false);
        }
        finally
        {
            await ending.CancelAsync().ConfigureAwait(false);
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await looking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await reading.ConfigureAwait(false);
        throw EtcdErrors.Refuse(EtcdErrors.Stopped);
    }

    private static async Task ReadAsync(IAsyncStreamReader<WatchRequest> requests, WatchStream stream, CancellationToken ending)
    {
        try
        {
            while (await requests.MoveNextOrLeaveAsync(ending).ConfigureAwait(false))
            {
                await HandAsync(requests.Current, stream, ending).ConfigureAwait(false);
            }
        }
        catch (Exception) when (ending.IsCancellationRequested)
        {
            // Reading fails because the call has ended.
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    private static ValueTask HandAsync(WatchRequest request, WatchStream stream, CancellationToken ending) =>
        request.RequestUnionCase switch
        {
            WatchRequest.RequestUnionOneofCase.CreateRequest => stream.CreateAsync(
                WatchTranslation.ToCreation(request.CreateRequest), ending),
            WatchRequest.RequestUnionOneofCase.CancelRequest => stream.CancelAsync(request.CancelRequest.WatchId, ending),
            WatchRequest.RequestUnionOneofCase.ProgressRequest => stream.RequestProgressAsync(ending),
            _ => ValueTask.CompletedTask,
        };

    private static int CountBeforeMove(ReadOnlySpan<WatchDelivery> deliveries)
    {
        var count = 0;
        while (count < deliveries.Length && deliveries[count].Notice.Kind != WatchNoticeKind.Moved)
        {
            count++;
        }

        return count;
    }

    private static async Task SendAsync(PartitionReplica replica, WatchStream stream, ServerCallContext context, CancellationToken ending)
    {
        // The other member replaces the identity.
        var writer = new WatchResponseWriter(0, replica.Id)
        {
            PartBytes = WatchResponseWriter.BytesPerFlush,
            AnnouncesSizes = context.RequestHeaders.Get(PeerWatches.SizesKey) is not null,
        };
        var output = context.GetHttpContext().Response.BodyWriter;
        while (await stream.TakeAsync().ConfigureAwait(false) is { IsEmpty: false } deliveries)
        {
            var term = replica.Term;
            while (!deliveries.IsEmpty)
            {
                if (deliveries.Span[0].Notice.Kind == WatchNoticeKind.Moved)
                {
                    WatchResponseWriter.Write(output, WatchTranslation.ToResponse(deliveries.Span[0]));
                    deliveries = deliveries[1..];
                }
                else
                {
                    deliveries = deliveries[writer.Write(output, deliveries.Span[..CountBeforeMove(deliveries.Span)], term)..];
                }

                do
                {
                    writer.WriteRest(output);
                    if ((await output.FlushAsync(ending).ConfigureAwait(false)).IsCompleted)
                    {
                        return;
                    }
                }
                while (writer.HasRest);
            }
        }
    }

    private async Task AwaitLossOfLeaderAsync(PartitionReplica replica, CancellationTokenSource ending)
    {
        using var timer = new PeriodicTimer(LeaderCheckInterval, time);
        var misses = 0;
        while (misses < LeaderlessChecksMax && await timer.WaitForNextTickAsync(ending.Token).ConfigureAwait(false))
        {
            misses = replica.GetStatus().Leader == 0 || replica.IsBypassed ? misses + 1 : 0;
        }

        await ending.CancelAsync().ConfigureAwait(false);
    }
}
