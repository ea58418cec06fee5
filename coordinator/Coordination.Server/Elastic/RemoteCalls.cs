using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Coordination.Partitioning.Requests;
using Coordination.Server.Hosting;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Server.Elastic;

/// <summary>
/// Sends a client's calls to the peer port of a member, for a process that has no node. Supports each <see cref="RemoteMethod"/> and the
/// <see cref="RemoteStreams"/>. A call fails over to the next member only if it was certainly not processed. Thread-safe.
/// </summary>
internal sealed class RemoteCalls(RemoteMembers members) : CallInvoker
{
    private static readonly Task<Metadata> NoHeaders = Task.FromResult(Metadata.Empty);

    /// <summary>The refusals of a member that has not begun a call, which another member can serve.</summary>
    private static readonly string[] NotBegun =
        [NodeCalls.NotStarted.Detail, Refusals.DiskStalled.Text, Refusals.LeftBehind.Text, Refusals.AwaitsSnapshot.Text];

    private readonly Lock _lock = new();
    private Task _search = Task.CompletedTask;

    /// <summary>Chooses the first member to call. It changes after each failure.</summary>
    private int _turn = Random.Shared.Next(1000);

    /// <summary>
    /// Gets or sets a function that returns another way for leases, watches and partitions, which members of earlier releases do not serve
    /// on their peer ports. It returns null while there is none.
    /// </summary>
    public Func<CallInvoker?>? FindFallback { get; set; }

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        var remote = RemoteMethod.All.GetValueOrDefault(method.FullName) ?? throw NotCarried(method);
        var response = Task.Run(GetResponseAsync);
        return new(response, NoHeaders, static () => Status.DefaultSuccess, static () => Metadata.Empty, static () => { });

        async Task<TResponse> GetResponseAsync()
        {
            if (await CallAsync(method.FullName, ((IMessage)request).ToByteArray(), options.CancellationToken) is { Body: { } body })
            {
                return (TResponse)remote.Responses.ParseFrom(body);
            }

            using var call = GetFallback().AsyncUnaryCall(method, host, options, request);
            return await call;
        }
    }

    /// <inheritdoc/>
    /// <remarks>A list of the members first finds one that has a leader.</remarks>
    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options)
    {
        var stream = new DeferredStream<TRequest, TResponse>(
            async ended => await CallAsync(RemoteMethod.MemberList, [], ended) is { HasStreams: true } answer
                ? members.OpenStream(answer.Member, method, ended)
                : GetFallback().AsyncDuplexStreamingCall(method, host, options.WithCancellationToken(ended)),
            options.CancellationToken);
        return new(stream, stream, NoHeaders, static () => Status.DefaultSuccess, static () => Metadata.Empty, stream.Dispose);
    }

    /// <inheritdoc/>
    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw NotCarried(method);

    /// <inheritdoc/>
    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw NotCarried(method);

    /// <inheritdoc/>
    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw NotCarried(method);

    private static NotSupportedException NotCarried(IMethod method) => new($"Calls of {method.FullName} are not made on the peer port.");

    private static bool WasNeverSent(Exception failure) =>
        failure is SocketException or TaskCanceledException { InnerException: TimeoutException }
        || (failure as HttpRequestException)?.HttpRequestError
            is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError;

    private CallInvoker GetFallback() => FindFallback?.Invoke() ?? throw new RpcException(NodeCalls.NotStarted);

    private async Task<Answer> CallAsync(string method, byte[] request, CancellationToken cancellationToken)
    {
        if (await CallKnownAsync(method, request, cancellationToken) is { } response)
        {
            return response;
        }

        await SearchAsync().WaitAsync(cancellationToken);
        return await CallKnownAsync(method, request, cancellationToken) ?? throw new RpcException(NodeCalls.NotStarted);
    }

    /// <summary>Searches independently of the caller, because silent addresses can use up the time of every call.</summary>
    private Task SearchAsync()
    {
        lock (_lock)
        {
            return _search = _search.IsCompleted ? Task.Run(() => members.SearchAsync(CancellationToken.None)) : _search;
        }
    }

    /// <returns>Null if no member has begun the call.</returns>
    private async Task<Answer?> CallKnownAsync(string method, byte[] request, CancellationToken cancellationToken)
    {
        var known = members.Known;
        Answer? unsupported = null;
        var first = Volatile.Read(ref _turn);
        for (var turn = first; turn < first + known.Count; turn++)
        {
            try
            {
                var answer = await CallMemberAsync(known[turn % known.Count], method, request, cancellationToken);
                if (answer?.Body is not null)
                {
                    Volatile.Write(ref _turn, turn);
                    return answer;
                }

                unsupported ??= answer;
            }
            catch (Exception failure) when (RemoteMembers.IsUnanswered(failure))
            {
                Volatile.Write(ref _turn, turn + 1);
                _ = SearchAsync();
                cancellationToken.ThrowIfCancellationRequested();
                if (!WasNeverSent(failure))
                {
                    throw new RpcException(new Status(StatusCode.Unavailable, failure.GetBaseException().Message));
                }
            }
        }

        return unsupported;
    }

    private async Task<Answer?> CallMemberAsync(string member, string method, byte[] request, CancellationToken cancellationToken)
    {
        // With HTTP/2, concurrent calls share a connection, and its pings detect a member that hangs.
        using var response = await members.PostAsync(
            member, ElasticEndpoints.CallPath + method, request,
            static call => (call.Version, call.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact),
            cancellationToken);
        if (response.Headers.TryGetValues(ElasticEndpoints.StatusHeader, out var code))
        {
            var detail = await response.Content.ReadAsStringAsync(cancellationToken);
            return NotBegun.Contains(detail)
                ? null
                : throw new RpcException(new Status((StatusCode)int.Parse(code.First(), CultureInfo.InvariantCulture), detail));
        }

        return response.StatusCode switch
        {
            HttpStatusCode.ServiceUnavailable or HttpStatusCode.Forbidden => null,
            HttpStatusCode.NotFound when RemoteMethod.IsInAllReleases(method) => null,
            HttpStatusCode.NotFound => new Answer(member, Body: null, HasStreams: false),
            _ => new Answer(
                member, await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(cancellationToken),
                response.Headers.Contains(ElasticEndpoints.StreamsHeader)),
        };
    }

    /// <summary>The response of a member. It has no body if the member's release lacks the method.</summary>
    private sealed record Answer(string Member, byte[]? Body, bool HasStreams);
}
