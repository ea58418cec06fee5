using Coordination.Client;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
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

    /// <summary>A response is in memory as received bytes, as a message and as a notice, and the connection reads ahead.</summary>
    private const int Copies = 4;

    private readonly AsyncDuplexStreamingCall<WatchRequest, WatchResponse> _call;
    private readonly CancellationTokenSource _closing = new();
    private readonly SemaphoreSlim _requests = new(1);
    private readonly ITimer _progress;
    private readonly List<WatchDelivery> _fragments = [];
    private readonly ClientMemory? _memory;
    private readonly Reservation? _reserved;
    private ulong _term;

    /// <summary>Starts the call. Large batches count for the memory of the client, unless they are for the member's own work.</summary>
    public RemoteWatchFeed(Watch.WatchClient member, Metadata headers, CallMemory? client, TimeProvider time)
    {
        (_memory, _reserved) = client is null ? default : (client.Memory, new Reservation(client.Memory, MemoryUse.Result, client));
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
        _reserved?.Clear();
        try
        {
            while (await _call.ResponseStream.MoveNext(CancellationToken.None).ConfigureAwait(false))
            {
                var response = _call.ResponseStream.Current;
                if (WatchTranslation.FindAnnouncedSize(response) is { } bytes)
                {
                    await ReserveAsync(bytes).ConfigureAwait(false);
                    continue;
                }

                Volatile.Write(ref _term, response.Header.RaftTerm);
                _fragments.Add(WatchTranslation.ToDelivery(response));

                // The call keeps its last message, also while it is idle.
                response.Events.Clear();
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
        catch (RefusedException)
        {
            // Other clients have the memory. The next feed requests the same events again.
        }

        return default;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _closing.Cancel();
        _progress.Dispose();
        _call.Dispose();
        _reserved?.Dispose();
    }

    /// <summary>Adds memory for the next response. Until the feed reads it, flow control keeps it at the other member.</summary>
    private Task ReserveAsync(long bytes) => _reserved is null || _reserved.TryResize(_reserved.Bytes + (Copies * bytes))
        ? Task.CompletedTask
        : _memory!.WaitAsync(_reserved, _reserved.Bytes + (Copies * bytes), _reserved.Bytes);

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
