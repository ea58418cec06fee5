using System.Threading.Channels;
using Grpc.Core;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>
/// The renewals on one lock stream, in the form of etcd's keep-alive call. Its responses end with that stream or with the first failure.
/// The <see cref="LeaseKeeper"/> then repeats the open renewals on another stream. Thread-safe.
/// </summary>
/// <param name="endpoint">The member of the stream.</param>
/// <param name="send">Sends the renewal of a lease.</param>
internal sealed class StreamedRenewals(Endpoint endpoint, Action<StreamedRenewals, long> send)
    : IClientStreamWriter<Etcd.LeaseKeepAliveRequest>, IAsyncStreamReader<Etcd.LeaseKeepAliveResponse>
{
    private readonly Channel<V1.LockEvent> _events = Channel.CreateUnbounded<V1.LockEvent>();
    private volatile bool _hasEnded;

    public Endpoint Endpoint => endpoint;

    public bool HasEnded => _hasEnded;

    public WriteOptions? WriteOptions { get; set; }

    public Etcd.LeaseKeepAliveResponse Current { get; private set; } = new();

    /// <summary>Returns the call. Only one can be opened, so that no response is taken for that of a later renewal.</summary>
    public AsyncDuplexStreamingCall<Etcd.LeaseKeepAliveRequest, Etcd.LeaseKeepAliveResponse> Open() =>
        new(this, this, Task.FromResult(Metadata.Empty), static () => Status.DefaultSuccess, static () => Metadata.Empty, End);

    public void Receive(V1.LockEvent result)
    {
        if (result.Kind == V1.LockEvent.Types.Kind.Renewed)
        {
            _events.Writer.TryWrite(result);
        }
        else
        {
            End();
        }
    }

    public void End()
    {
        _hasEnded = true;
        _events.Writer.TryComplete();
    }

    public Task WriteAsync(Etcd.LeaseKeepAliveRequest message) => WriteAsync(message, CancellationToken.None);

    public Task WriteAsync(Etcd.LeaseKeepAliveRequest message, CancellationToken cancellationToken)
    {
        send(this, message.ID);
        return Task.CompletedTask;
    }

    public Task CompleteAsync() => Task.CompletedTask;

    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        if (!await _events.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false) || !_events.Reader.TryRead(out var renewed))
        {
            return false;
        }

        Current = new()
        {
            ID = renewed.LeaseId,
            TTL = renewed.Ttl,
            Header = new() { ClusterId = renewed.ClusterId, Revision = renewed.Revision },
        };
        return true;
    }
}
