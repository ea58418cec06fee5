using System.Net.Security;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Ctl.Connections;

/// <summary>
/// Sends the calls of a command. A call that did not reach a server is sent to the next one, until the command's timeout. One whose
/// token has expired is repeated with a new token. Other failures end the command, because a second attempt could repeat a write.
/// Used by one command at a time.
/// </summary>
internal sealed class Connection : IDisposable
{
    private const string AuthenticationDisabled = "etcdserver: authentication is not enabled";
    private static readonly Metadata.Entry NeedsLeader = new("hasleader", "true");
    private static readonly Metadata.Entry AnyCluster = new(ClusterGuard.Header, ClusterGuard.Any);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly CoordinationClientOptions _options;
    private readonly Func<IEnumerable<(string Name, Uri Address)>>? _listMembers;
    private readonly ClusterPin? _pin;
    private readonly SemaphoreSlim _signingIn = new(1);
    private readonly Lock _adding = new();
    private Metadata? _headers;
    private int _current;

    /// <summary>Initializes a connection. With <paramref name="listMembers"/>, each attempt first adds the members that are new.</summary>
    public Connection(
        IReadOnlyList<(string Name, Uri Address)> servers, CoordinationClientOptions options, TimeSpan timeout,
        Func<IEnumerable<(string Name, Uri Address)>>? listMembers = null)
    {
        (_options, _listMembers, Timeout) = (options, listMembers, timeout);
        var count = servers.DistinctBy(static server => server.Address).Count();
        _pin = count > 1 || listMembers is not null ? new ClusterPin(count) { IsOn = count > 1 } : null;
        Servers = [.. servers.Select(Open)];
    }

    /// <summary>Gets the servers, in the order of <c>--endpoints</c>.</summary>
    public IReadOnlyList<ServerEndpoint> Servers { get; private set; }

    /// <summary>Gets the server for the next call.</summary>
    public ServerEndpoint Current => Servers[_current];

    public TimeSpan Timeout { get; }

    /// <summary>Gets the TLS options for other requests to the same servers; null without TLS.</summary>
    public SslClientAuthenticationOptions? Tls => _options.Tls;

    /// <summary>Gets the user that signs in; null without one.</summary>
    public (string Name, string Password)? User => _options.User;

    /// <summary>Uses the client URLs of all members instead of <c>--endpoints</c>.</summary>
    /// <param name="withWitness">Whether to include the witness, which only reports its status.</param>
    public async Task UseMembersAsync(bool withWitness = false)
    {
        var members = await CallAsync(static (server, call) => server.Cluster.MemberListAsync(new(), call));
        string[] urls =
        [
            .. members.Members.SelectMany(member => SelectUsable(member.ClientURLs.Concat(withWitness ? member.StatusURLs : [])))
                .Distinct(StringComparer.Ordinal),
        ];
        var former = Servers;
        Servers =
        [
            .. ConnectionSettings.ReadAddresses(string.Join(',', urls), hasTls: false)
                .Select(address => new ServerEndpoint(address.Name, new Endpoint(address.Address, _options))),
        ];
        _current = 0;
        foreach (var server in former)
        {
            server.Calls.Dispose();
        }
    }

    /// <summary>Returns the cluster's URL and the members' URLs with the best scheme. Not every client supports unix sockets.</summary>
    public async Task<IReadOnlyList<string>> ListMemberUrlsAsync()
    {
        var members = await CallAsync(static (server, call) => server.Cluster.MemberListAsync(new(), call));
        var urls = members.Members.Where(static member => !member.IsLearner).SelectMany(static member => member.ClientURLs)
            .DefaultIfEmpty(Servers[0].Calls.Address.OriginalString).Select(EndpointAddress.WithoutUser).Distinct();
        var schemes = urls.GroupBy(static url => url.Split(':')[0]);
        var best = schemes.MaxBy(static same => same.Key switch { "https" => 2, "http" => 1, _ => 0 })!;
        return [.. await this.FindAuthorityAsync() is { ClusterUrl: [_, ..] cluster } ? best.Prepend(cluster).Distinct() : best];
    }

    /// <summary>Sends a call to any server.</summary>
    /// <exception cref="RpcException">The server refused the call, or no server responded in time.</exception>
    public async Task<T> CallAsync<T>(Func<Endpoint, CallOptions, AsyncUnaryCall<T>> call, TimeSpan? timeout = null)
    {
        if (timeout == System.Threading.Timeout.InfiniteTimeSpan)
        {
            // The work has no time limit, but finding a server must have one.
            await CallAsync(static (server, options) => server.Cluster.MemberListAsync(new(), options));
        }

        using var limit = new CancellationTokenSource(timeout ?? Timeout);
        var attempts = 0;

        // A member that is cut off would use up the time. If none has a leader, some calls work without one.
        return await RetryAsync(
            only: null,
            server => SendAsync(server, call, Servers.Count > 1 && attempts++ < Servers.Count ? [NeedsLeader] : [], limit.Token),
            limit.Token);
    }

    /// <summary>Sends a call to one server of any cluster, and waits until it can be reached.</summary>
    /// <exception cref="RpcException">The server refused the call, or did not respond in time.</exception>
    public async Task<T> CallAsync<T>(ServerEndpoint server, Func<Endpoint, CallOptions, AsyncUnaryCall<T>> call)
    {
        using var limit = new CancellationTokenSource(Timeout);
        return await RetryAsync(server, chosen => SendAsync(chosen, call, [AnyCluster], limit.Token), limit.Token);
    }

    /// <summary>Opens a stream on a server that responds.</summary>
    /// <param name="open">Opens the stream and returns when the server has accepted it.</param>
    /// <param name="cancellationToken">Cancels the attempts.</param>
    public Task<T> OpenAsync<T>(Func<Endpoint, Metadata, Task<T>> open, CancellationToken cancellationToken) =>
        RetryAsync(only: null, async server => await open(server.Calls, await SignInAsync(server, cancellationToken)), cancellationToken);

    /// <summary>Opens a stream on a server that responds within the command's timeout. The stream itself can last longer.</summary>
    /// <param name="open">Opens the stream.</param>
    public async Task<T> OpenAsync<T>(Func<Endpoint, Metadata, Task<T>> open)
    {
        using var limit = new CancellationTokenSource(Timeout);
        return await RetryAsync(only: null, async server => await open(server.Calls, await SignInInTimeAsync(server)), limit.Token);

        async Task<Metadata> SignInInTimeAsync(ServerEndpoint server)
        {
            try
            {
                return await SignInAsync(server, limit.Token);
            }
            catch (Exception error) when (error is RpcException or OperationCanceledException && limit.IsCancellationRequested)
            {
                throw new RpcException(new Status(StatusCode.DeadlineExceeded, ErrorText.TimedOut, error));
            }
        }
    }

    /// <summary>Returns headers that make a member without a leader end a stream, if there are other servers to try.</summary>
    public Metadata RequireLeader(Metadata headers) => Servers.Count > 1 ? [.. headers, NeedsLeader] : headers;

    /// <summary>Selects the next server after a stream has broken, and waits briefly.</summary>
    public async Task FailOverAsync(ServerEndpoint failed, CancellationToken cancellationToken)
    {
        Leave(failed);
        await Task.Delay(Backoff.Spread(RetryDelay), cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Discards the token, so that the next call signs in again.</summary>
    public void SignOut() => _headers = null;

    public void Dispose()
    {
        foreach (var server in Servers)
        {
            server.Calls.Dispose();
        }

        _signingIn.Dispose();
    }

    /// <summary>Omits a member's URLs that the TLS options forbid. If it has no others, they stay, and their calls fail.</summary>
    private IEnumerable<string> SelectUsable(IEnumerable<string> urls) => urls
        .GroupBy(url => Uri.TryCreate(url, UriKind.Absolute, out var address) && _options.FindTlsError(address) is null)
        .OrderByDescending(static usable => usable.Key).Take(1).SelectMany(static best => best);

    private ServerEndpoint Open((string Name, Uri Address) server) => new(server.Name, new Endpoint(server.Address, _options, _pin));

    /// <summary>Only appends, so the index of the current server stays valid.</summary>
    private void AddNewMembers()
    {
        lock (_adding)
        {
            if (_listMembers?.Invoke().ExceptBy(Servers.Select(static one => one.Calls.Address), static one => one.Address).ToList()
                is [_, ..] added)
            {
                Servers = [.. Servers, .. added.Select(Open)];
                _pin!.SetEndpointCount(Servers.Count);
            }
        }
    }

    /// <summary>Selects the next server, unless a concurrent call has already done so.</summary>
    private void Leave(ServerEndpoint failed)
    {
        var index = _current;
        if (Servers[index] == failed)
        {
            _current = (index + 1) % Servers.Count;
        }
    }

    /// <summary>Repeats an attempt until it reaches a server: the given one, or else each one in turn.</summary>
    private async Task<T> RetryAsync<T>(ServerEndpoint? only, Func<ServerEndpoint, Task<T>> attempt, CancellationToken cancellationToken)
    {
        RpcException? unreachable = null;
        var hasOldToken = User is not null && _headers is not null;
        for (var failures = 0; ; failures++)
        {
            AddNewMembers();
            var server = only ?? Current;
            try
            {
                return await attempt(server);
            }
            catch (RpcException error) when (CallFailure.KindOf(error) == FailureKind.NotDone)
            {
                // A rejected certificate explains more than another address at which nothing runs.
                unreachable = unreachable is not null && IsCertificateRejected(unreachable) ? unreachable : error;
                if (only is null)
                {
                    Leave(server);
                }

                if (only is not null || failures % Servers.Count == Servers.Count - 1)
                {
                    await DelayAsync(unreachable, cancellationToken);
                }
            }
            catch (RpcException error) when (hasOldToken && CallFailure.IsTokenRejected(error.Status))
            {
                // The token of a long-running command can expire. The server has not processed the request.
                hasOldToken = false;
                SignOut();
            }
            catch (RpcException) when (unreachable is not null && cancellationToken.IsCancellationRequested)
            {
                throw Unreachable(unreachable);
            }
        }
    }

    private async Task<T> SendAsync<T>(
        ServerEndpoint server, Func<Endpoint, CallOptions, AsyncUnaryCall<T>> call, Metadata added, CancellationToken timeout)
    {
        try
        {
            var headers = await SignInAsync(server, timeout);
            using var running = call(server.Calls, new CallOptions([.. headers, .. added], null, timeout));
            return await running.ResponseAsync;
        }
        catch (Exception error) when (error is RpcException or OperationCanceledException && timeout.IsCancellationRequested)
        {
            throw new RpcException(new Status(StatusCode.DeadlineExceeded, ErrorText.TimedOut, error));
        }
    }

    private async Task<Metadata> SignInAsync(ServerEndpoint server, CancellationToken cancellationToken)
    {
        await _signingIn.WaitAsync(cancellationToken);
        try
        {
            return _headers ??= await RequestHeadersAsync(server, cancellationToken);
        }
        finally
        {
            _signingIn.Release();
        }
    }

    private async Task<Metadata> RequestHeadersAsync(ServerEndpoint server, CancellationToken cancellationToken)
    {
        if (_options.UserName is not { } user)
        {
            return [];
        }

        try
        {
            var request = new AuthenticateRequest { Name = user, Password = _options.ResolvePassword(_options.Password ?? "") };
            var answer = await server.Calls.Auth.AuthenticateAsync(
                request, Servers.Count > 1 ? [NeedsLeader] : null, cancellationToken: cancellationToken);
            return new Metadata { { "token", answer.Token } };
        }
        catch (RpcException error) when (error.Status.Detail == AuthenticationDisabled)
        {
            return [];
        }
        catch (RpcException error) when (CallFailure.KindOf(error) == FailureKind.Refused)
        {
            throw new CommandException(ExitCode.BadConnection, ErrorText.Of(error));
        }
    }

    private static bool IsCertificateRejected(RpcException error) =>
        CallFailure.ReasonOf(error).Contains("x509: ", StringComparison.Ordinal);

    /// <summary>Waits before the next attempt.</summary>
    private static async Task DelayAsync(RpcException error, CancellationToken cancellationToken)
    {
        try
        {
            await Task.Delay(Backoff.Spread(RetryDelay), cancellationToken);
        }
        catch (OperationCanceledException)
        {
            throw Unreachable(error);
        }
    }

    /// <summary>Returns the error for a command whose time is up, with the reason why the last server could not be reached.</summary>
    private static RpcException Unreachable(RpcException last) => new(new Status(
        StatusCode.DeadlineExceeded, ErrorText.TimedOut, new UnreachableServerException(CallFailure.ReasonOf(last), last)));
}
