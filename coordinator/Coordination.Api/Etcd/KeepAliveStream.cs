using System.Threading.Channels;
using Coordination.Partitioning.Memory;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Leases;
using Grpc.Core;

namespace Coordination.Api.Etcd;

/// <summary>
/// One client's stream of renewals. Requests are begun as they arrive, so that none waits for the one before to be confirmed by a quorum;
/// answers go out in the order of the requests. The stream ends when the client has said all and heard all, with the first error, or when
/// the server stops.
/// </summary>
/// <remarks>
/// A request that follows a pause is a periodic heartbeat, and can wait for a batch. The first request of a stream and one that closely
/// follows a response cannot, because their client is probably waiting.
/// </remarks>
internal static class KeepAliveStream
{
    /// <summary>Renewals under way on one stream; beyond that the client's requests wait.</summary>
    private const int PendingMax = 128;

    private const long NeverAnswered = long.MinValue;

    private static readonly BoundedChannelOptions Order = new(PendingMax) { SingleReader = true, SingleWriter = true };

    /// <param name="requests">The client's requests.</param>
    /// <param name="responses">The stream of responses.</param>
    /// <param name="renew">Renews one lease. Its second argument is whether the renewal can wait.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Ends the stream immediately.</param>
    public static async Task RunAsync(
        IAsyncStreamReader<LeaseKeepAliveRequest> requests,
        IAsyncStreamWriter<LeaseKeepAliveResponse> responses,
        Func<LeaseKeepAliveRequest, bool, ValueTask<LeaseKeepAliveResponse>> renew,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var window = new RenewalWindow(CallMemory.Current);
        var pending = Channel.CreateBounded<Task<LeaseKeepAliveResponse>>(Order);
        var answeredAt = NeverAnswered;
        var receiving = ReceiveAsync(requests, pending.Writer, window, request => renew(request, FollowsPause()), ended.Token);
        try
        {
            await foreach (var renewal in pending.Reader.ReadAllAsync(ended.Token).ConfigureAwait(false))
            {
                var response = await renewal.WaitAsync(ended.Token).ConfigureAwait(false);
                Volatile.Write(ref answeredAt, time.GetTimestamp());
                await responses.WriteAsync(response, ended.Token).ConfigureAwait(false);
                window.Leave();
            }
        }
        finally
        {
            await ended.CancelAsync().ConfigureAwait(false);
            await receiving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // Its error, if it has one, ended the channel and was thrown above.
        await receiving.ConfigureAwait(false);

        bool FollowsPause() =>
            Volatile.Read(ref answeredAt) is not NeverAnswered and var at && time.GetElapsedTime(at) > PartitionLeases.RenewalDelay;
    }

    private static async Task ReceiveAsync(
        IAsyncStreamReader<LeaseKeepAliveRequest> requests,
        ChannelWriter<Task<LeaseKeepAliveResponse>> pending,
        RenewalWindow window,
        Func<LeaseKeepAliveRequest, ValueTask<LeaseKeepAliveResponse>> renew,
        CancellationToken cancellationToken)
    {
        try
        {
            while (await requests.MoveNext(cancellationToken).ConfigureAwait(false))
            {
                await window.EnterAsync(cancellationToken).ConfigureAwait(false);
                await pending.WriteAsync(renew(requests.Current).AsTask(), cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception failure)
        {
            // The writer throws it after it has sent the earlier responses.
            pending.Complete(failure);
            throw;
        }

        pending.Complete();
    }
}
