using Grpc.Core;

namespace Coordination.Client;

/// <summary>One stream of a watch to one endpoint. Used only by the loop of its watch, except for <see cref="Abandon"/>.</summary>
internal sealed class WatchConnection : IDisposable
{
    private readonly TimeProvider _time;
    private readonly CancellationToken _cancellationToken;
    private readonly CancellationTokenSource _ended;
    private readonly AsyncDuplexStreamingCall<Etcd.WatchRequest, Etcd.WatchResponse> _call;
    private readonly WatchProbe _probe;
    private Task<bool>? _opening;
    private bool _isProbed;
    private volatile bool _isAbandoned;

    /// <param name="endpoint">The endpoint.</param>
    /// <param name="headers">The headers of the call.</param>
    /// <param name="time">The clock of the timeout.</param>
    /// <param name="cancellationToken">Cancels the watch.</param>
    public WatchConnection(Endpoint endpoint, CallHeaders headers, TimeProvider time, CancellationToken cancellationToken)
    {
        Headers = headers;
        _probe = endpoint.WatchProbe;
        _time = time;
        _cancellationToken = cancellationToken;
        _ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _call = endpoint.Watches.Watch(headers.LeaderRequired, cancellationToken: _ended.Token);
    }

    /// <summary>Gets the headers of the call.</summary>
    public CallHeaders Headers { get; }

    /// <summary>Gets the reason why the stream ended, for the log.</summary>
    public string Failure { get; private set; } = "the server ended the watch";

    /// <summary>Gets a value that indicates whether the server rejected the token.</summary>
    public bool IsTokenRejected { get; private set; }

    /// <summary>Gets a value that indicates whether the server ended the stream with an error that is no outage.</summary>
    public bool IsDeclined { get; private set; }

    /// <summary>
    /// Requests the watch and waits until the server has created it. After the timeout the stream is cancelled and has no response.
    /// </summary>
    public async Task OpenAsync(Etcd.WatchCreateRequest request, TimeSpan openMax)
    {
        _opening = MoveNextAsync(request);
        using var answered = CancellationTokenSource.CreateLinkedTokenSource(_cancellationToken);
        if (await Task.WhenAny(_opening, Task.Delay(openMax, _time, answered.Token)).ConfigureAwait(false) != _opening)
        {
            await _ended.CancelAsync().ConfigureAwait(false);
            await ((Task)_opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Failure = "no response in time";
        }

        await answered.CancelAsync().ConfigureAwait(false);
        _cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Returns the next response, or null when the stream has ended.</summary>
    /// <exception cref="OperationCanceledException">The watch was cancelled.</exception>
    public async Task<Etcd.WatchResponse?> ReadNextAsync()
    {
        var moving = _opening ?? MoveNextAsync(request: null);
        _opening = null;
        return await moving.ConfigureAwait(false) ? _call.ResponseStream.Current : null;
    }

    /// <summary>Ends the stream as soon as its server stops responding.</summary>
    public void StartProbing(Authenticator authenticator)
    {
        _isProbed = true;
        _probe.Add(this, authenticator);
    }

    /// <summary>Ends the stream, so that the watch resumes on another endpoint. Any thread.</summary>
    public void Abandon()
    {
        _isAbandoned = true;
        try
        {
            _ = _ended.CancelAsync();
        }
        catch (ObjectDisposedException)
        {
            // The watch has ended in the meantime.
        }
    }

    public void Dispose()
    {
        if (_isProbed)
        {
            _probe.Remove(this);
        }

        _ended.Cancel();
        _call.Dispose();
        _ended.Dispose();
    }

    private async Task<bool> MoveNextAsync(Etcd.WatchCreateRequest? request)
    {
        try
        {
            if (request is not null)
            {
                await _call.RequestStream.SendAsync(new Etcd.WatchRequest { CreateRequest = request }, _ended.Token).ConfigureAwait(false);
            }

            return await _call.ResponseStream.MoveNext(_ended.Token).ConfigureAwait(false);
        }
        catch (Exception broken) when (CallFailure.IsBrokenStream(broken))
        {
            _cancellationToken.ThrowIfCancellationRequested();
            Failure = _isAbandoned ? "no response in time" : CallFailure.ReasonOf(broken);
            IsTokenRejected = broken is RpcException error && CallFailure.IsTokenRejected(error.Status);
            IsDeclined = broken is RpcException end
                && (CallFailure.IsDeclined(end.Status) || CallFailure.KindOf(end) is FailureKind.Refused or FailureKind.Faulted);
            return false;
        }
    }
}
