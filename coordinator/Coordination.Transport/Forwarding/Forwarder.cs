using Coordination.Transport.Links;
using Grpc.Core;

namespace Coordination.Transport.Forwarding;

/// <summary>
/// Forwards requests to a peer while it is connected. Requests do not wait for a connection, because the caller may find another member or
/// a new leader. Thread-safe; only the link's loop calls <see cref="RunAsync"/>.
/// </summary>
internal sealed class Forwarder(PeerTransportOptions options, IPeerReceiver receiver, PeerCounters counters, TimeProvider time)
{
    private volatile ForwardSession? _session;

    /// <summary>Gets a value that indicates whether it has a stream.</summary>
    public bool IsOpen => _session is not null;

    /// <summary>Gets the number of pending requests.</summary>
    public int Pending => _session?.Pending ?? 0;

    public Task<ForwardResult> SendAsync(ForwardRequest request, CancellationToken cancellation) =>
        _session is { } session ? session.SendAsync(request, cancellation) : Task.FromResult(ForwardResult.NotSent);

    /// <summary>Transfers requests and responses until the stream ends, which also ends all pending requests.</summary>
    public async Task RunAsync(
        IAsyncStreamWriter<RequestBatch> requests, IAsyncStreamReader<AnswerBatch> answers, CancellationToken cancellation)
    {
        var session = new ForwardSession(options, receiver, counters, time);
        _session = session;
        try
        {
            await session.RunAsync(requests, answers, cancellation).ConfigureAwait(false);
        }
        finally
        {
            _session = null;
            session.End();
        }
    }
}
