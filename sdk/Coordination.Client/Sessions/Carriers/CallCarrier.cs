using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Grpc.Core;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>Carries a session in calls of gRPC or of grains, on the thread pool. It signs in on the connection of those calls.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer.")]
internal abstract class CallCarrier(ClientSession session, SessionLink link, Endpoint endpoint, Authenticator authenticator)
    : ISessionCarrier
{
    private readonly CancellationTokenSource _closed = new();
    private readonly Channel<V1.LockStreamRequest> _requests = Channel.CreateUnbounded<V1.LockStreamRequest>();

    protected ChannelReader<V1.LockStreamRequest> Requests => _requests.Reader;

    public void Start()
    {
        // The link belongs neither to the trace nor to the request context of the caller that needed it first.
        using var flow = ExecutionContext.IsFlowSuppressed() ? default(AsyncFlowControl?) : ExecutionContext.SuppressFlow();
        _ = Task.Run(RunAsync);
    }

    public void Send(V1.LockStreamRequest request) => _requests.Writer.TryWrite(request);

    public void Close() => _ = _closed.CancelAsync();

    /// <summary>Runs both directions of a call until one of them ends.</summary>
    protected static async Task RunBothAsync(
        Func<CancellationToken, Task> send, Func<CancellationToken, Task> receive, CancellationToken closed)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(closed);
        Task[] parts = [receive(ended.Token), send(ended.Token)];
        var first = await Task.WhenAny(parts).ConfigureAwait(false);
        await ended.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(parts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first.ConfigureAwait(false);
    }

    /// <summary>Serves the link. Returns if the server ends it without an error.</summary>
    protected abstract Task ServeAsync(CallInvoker calls, CancellationToken closed);

    protected void Deliver(V1.LockStreamResponse response) => session.OnResponse(link, response);

    /// <summary>Returns the headers for a new call.</summary>
    protected async Task<Metadata> GetHeadersAsync(CallInvoker calls, CancellationToken closed) =>
        (link.Headers = await SignInAsync(calls, closed).ConfigureAwait(false)).LeaderRequired;

    /// <summary>Signs in, unless the client has a token.</summary>
    protected async ValueTask<CallHeaders> SignInAsync(CallInvoker calls, CancellationToken closed) =>
        authenticator.Current ?? await authenticator.SignInAsync(new(calls), endpoint.Address, closed).ConfigureAwait(false);

    private async Task RunAsync()
    {
        var status = new Status(StatusCode.Unavailable, "the server ended the stream");
        try
        {
            using var separate = link.NeedsOwnConnection ? endpoint.ConnectSeparately() : null;
            await ServeAsync(separate?.CreateCallInvoker() ?? endpoint.Calls, _closed.Token).ConfigureAwait(false);
        }
        catch (RpcException error)
        {
            status = error.Status;
        }
        catch (Exception failure)
        {
            // Calls that cannot carry the stream count as a refusal, so the session tries a simpler carrier.
            status = new(CallFailure.IsBrokenStream(failure) ? status.StatusCode : StatusCode.Unknown, CallFailure.ReasonOf(failure));
        }

        session.OnFailure(link, status);
    }
}
