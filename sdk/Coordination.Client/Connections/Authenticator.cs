using Grpc.Core;

namespace Coordination.Client;

/// <summary>
/// Authenticates the user of a client. Requests a token on first use, and a new one when a server rejects it. Concurrent calls share one
/// request. Thread-safe.
/// </summary>
internal sealed class Authenticator
{
    /// <summary>The message of a server without authentication. It can be enabled later.</summary>
    private const string NotEnabled = "etcdserver: authentication is not enabled";

    /// <summary>Servers up to 0.3.0 delay all sign-ins of an address that has more than one failure in 10 seconds.</summary>
    private static readonly TimeSpan RejectedPauseMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RejectedPauseMin = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Etcd.AuthenticateRequest? _request;
    private readonly Func<string, string> _resolvePassword;
    private readonly TimeSpan _answerMax;
    private readonly TimeProvider _time;
    private readonly Telemetry _telemetry;
    private readonly CallHeaders _withoutUser;
    private CallHeaders? _headers;
    private Task<CallHeaders>? _requesting;

    /// <summary>The last of the consecutive rejections of the password.</summary>
    private (Status Status, long At, int Count) _rejection;

    public Authenticator(CoordinationClientOptions options, Telemetry telemetry)
    {
        _telemetry = telemetry;
        _resolvePassword = options.ResolvePassword;
        _answerMax = options.AttemptTimeout;
        _time = options.TimeProvider;
        _withoutUser = options.Token is { } token ? CallHeaders.Of(token) : CallHeaders.Anonymous;
        if (options.User is var (user, password))
        {
            _request = new Etcd.AuthenticateRequest { Name = user, Password = password };
        }
        else
        {
            _headers = _withoutUser;
        }
    }

    /// <summary>Gets a value that indicates whether the client has a user.</summary>
    public bool HasUser => _request is not null;

    /// <summary>Gets the current headers; null if the client must sign in first.</summary>
    public CallHeaders? Current => Volatile.Read(ref _headers);

    /// <summary>Returns the headers for a call. Without a token, it requests one from the endpoint of the first caller.</summary>
    /// <exception cref="RpcException">The request for a token failed. The call itself was not sent.</exception>
    public async ValueTask<CallHeaders> HeadersAsync(Endpoint endpoint, CancellationToken cancellationToken)
    {
        Task<CallHeaders> requesting;
        lock (_lock)
        {
            if (_headers is { } known)
            {
                return known;
            }

            ThrowIfPausedLocked();

            // Not cancelled with this caller, since other callers may wait for the same request.
            requesting = _requesting ??= Task.Run(() => RequestTokenAsync(endpoint), CancellationToken.None);
        }

        return await requesting.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Discards the token of headers that a server rejected. Returns whether a retry uses new ones, which takes a user.
    /// </summary>
    public bool Forget(CallHeaders rejected)
    {
        if (!HasUser)
        {
            return false;
        }

        lock (_lock)
        {
            // Another call may already have replaced the token.
            if (ReferenceEquals(_headers, rejected))
            {
                _headers = null;
            }
        }

        return true;
    }

    /// <summary>Like <see cref="Forget"/>. Null stands for a sign-in whose token the client has never got.</summary>
    public bool TryForget(CallHeaders? rejected) => rejected is null ? HasUser : Forget(rejected);

    /// <summary>Uses a token that a member has sent to the session. Returns its headers; null for a client without a user.</summary>
    public CallHeaders? Accept(string token)
    {
        lock (_lock)
        {
            _rejection = default;
            return HasUser ? _headers = CallHeaders.Of(token) : null;
        }
    }

    /// <summary>Signs in and replaces the current token. Does not wait for the shared request, whose server may be unresponsive.</summary>
    /// <exception cref="RpcException">The sign-in failed.</exception>
    public async Task<CallHeaders> SignInAsync(Etcd.Auth.AuthClient server, Uri address, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            ThrowIfPausedLocked();
        }

        var headers = await AuthenticateAsync(server, address, cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            _rejection = default;
            return _headers = headers;
        }
    }

    private void ThrowIfPausedLocked()
    {
        if (_rejection.Count > 1
            && _time.GetElapsedTime(_rejection.At) < Backoff.GetLimit(RejectedPauseMin, RejectedPauseMax, _rejection.Count - 2))
        {
            throw new RpcException(_rejection.Status);
        }
    }

    private async Task<CallHeaders> RequestTokenAsync(Endpoint endpoint)
    {
        CallHeaders? headers = null;
        try
        {
            using var limit = new CancellationTokenSource(_answerMax, _time);
            return headers = await AuthenticateAsync(endpoint.Auth, endpoint.Address, limit.Token).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
            {
                _headers = headers ?? _headers;
                _rejection = headers is null ? _rejection : default;
                _requesting = null;
            }
        }
    }

    private async Task<CallHeaders> AuthenticateAsync(Etcd.Auth.AuthClient server, Uri address, CancellationToken cancellationToken)
    {
        var rejections = Volatile.Read(ref _rejection.Count);
        try
        {
            var request = new Etcd.AuthenticateRequest { Name = _request!.Name, Password = _resolvePassword(_request.Password) };
            var answer = await server.AuthenticateAsync(request, cancellationToken: cancellationToken).ConfigureAwait(false);
            _telemetry.TokenGot(address);
            return CallHeaders.Of(answer.Token);
        }
        catch (OperationCanceledException late)
        {
            // Calls through grains end this way. As with gRPC's status, the caller retries.
            throw new RpcException(new Status(StatusCode.Cancelled, "no response to the sign-in in time", late));
        }
        catch (RpcException error) when (error.Status.Detail == NotEnabled)
        {
            return _withoutUser;
        }
        catch (RpcException error) when (error.Status.Detail == CallFailure.PasswordRejected)
        {
            lock (_lock)
            {
                // Parallel sign-ins count as one.
                _rejection = (error.Status, _time.GetTimestamp(), rejections + 1);
            }

            throw;
        }
    }
}
