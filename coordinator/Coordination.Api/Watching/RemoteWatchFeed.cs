using Coordination.Client;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Watching;
using Grpc.Core;

namespace Coordination.Api.Watching;

/// <summary>
/// A feed of a partition through another member: a call of its <see cref="PeerWatchService"/>. When the call fails, the feed ends, and the
/// session opens the next one. All events of a revision are in one batch, so that the client gets all of them or none.
/// </summary>
internal sealed class RemoteWatchFeed : IWatchFeed
{
    /// <summary>
    /// The interval of progress requests. They keep the position of idle watchers up to date, so that a later feed does not need compacted
    /// revisions.
    /// </summary>
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);

    private readonly AsyncDuplexStreamingCall<WatchRequest, WatchResponse> _call;
    private readonly CancellationTokenSource _closing = new();
    private readonly SemaphoreSlim _requests = new(1);
    private readonly ITimer _progress;
    private readonly List<WatchDelivery> _fragments = [];
    private ulong _term;

    /// <summary>Starts the call.</summary>
    public RemoteWatchFeed(Watch.WatchClient member, Metadata headers, TimeProvider time)
    {
        _call = member.Watch(headers, cancellationToken: _closing.Token);
        _progress = time.CreateTimer(
            static feed => _ = ((RemoteWatchFeed)feed!).AskProgressAsync(), this, ProgressInterval, ProgressInterval);
    }

    /// <inheritdoc/>
    public ulong Term => Volatile.Read(ref _term);

    /// <inheritdoc/>
    public ValueTask CreateAsync(WatchCreation creation, CancellationToken cancellation) =>
        AskAsync(WatchTranslation.ToRequest(creation), cancellation);

    /// <inheritdoc/>
    public ValueTask CancelAsync(long watchId, CancellationToken cancellation) =>
        AskAsync(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = watchId } }, cancellation);

    /// <inheritdoc/>
    public ValueTask RequestProgressAsync(CancellationToken cancellation) =>
        AskAsync(new WatchRequest { ProgressRequest = new WatchProgressRequest() }, cancellation);

    /// <inheritdoc/>
    public async ValueTask<ReadOnlyMemory<WatchDelivery>> TakeAsync()
    {
        _fragments.Clear();
        try
        {
            while (await _call.ResponseStream.MoveNext(CancellationToken.None).ConfigureAwait(false))
            {
                var response = _call.ResponseStream.Current;
                Volatile.Write(ref _term, response.Header.RaftTerm);
                _fragments.Add(WatchTranslation.ToDelivery(response));
                if (!response.Fragment)
                {
                    return _fragments.ToArray();
                }
            }
        }
        catch (Exception broken) when (CallFailure.IsBrokenStream(broken))
        {
            // The member has stopped, is unreachable, or has no replica.
        }

        return default;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _closing.Cancel();
        _progress.Dispose();
        _call.Dispose();
    }

    private async Task AskProgressAsync() => await RequestProgressAsync(_closing.Token).ConfigureAwait(false);

    private async ValueTask AskAsync(WatchRequest request, CancellationToken cancellation)
    {
        try
        {
            await _requests.WaitAsync(cancellation).ConfigureAwait(false);
            try
            {
                await _call.RequestStream.SendAsync(request, cancellation).ConfigureAwait(false);
            }
            finally
            {
                _requests.Release();
            }
        }
        catch (RpcException)
        {
            // The member did not accept the call. Ending it lets the next read return.
            _call.Dispose();
        }
        catch (OperationCanceledException)
        {
            // The feed is being closed.
        }
    }
}
