using System.Globalization;
using System.Net;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Server.Elastic;

/// <summary>
/// Sends a client's calls to the peer port of a member, for a process that has no node and cannot call grains. Supports only the methods in
/// <see cref="RemoteMethod"/>. A call fails over to the next member only if it was certainly not processed. Thread-safe.
/// </summary>
internal sealed class RemoteCalls(RemoteMembers members) : CallInvoker
{
    /// <summary>Clients know from the message that the request was not processed, so they also repeat writes.</summary>
    private static readonly Status NotBegun = new(StatusCode.Unavailable, "etcdserver: no leader");

    private static readonly Task<Metadata> NoHeaders = Task.FromResult(Metadata.Empty);

    /// <summary>Chooses the first member to call. It changes after each failure.</summary>
    private int _turn = Random.Shared.Next(1000);

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        var remote = RemoteMethod.All.GetValueOrDefault(method.FullName) ?? throw NotCarried(method);
        var body = ((IMessage)request).ToByteArray();
        var response = Task.Run(
            async () => (TResponse)remote.Responses.ParseFrom(await CallAsync(method.FullName, body, options.CancellationToken)));
        return new(response, NoHeaders, static () => Status.DefaultSuccess, static () => Metadata.Empty, static () => { });
    }

    /// <inheritdoc/>
    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw NotCarried(method);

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
        failure is TaskCanceledException { InnerException: TimeoutException }
        || (failure as HttpRequestException)?.HttpRequestError
            is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError;

    private async Task<byte[]> CallAsync(string method, byte[] request, CancellationToken cancellationToken)
    {
        if (await CallKnownAsync(method, request, cancellationToken) is { } response)
        {
            return response;
        }

        await members.SearchAsync(cancellationToken);
        return await CallKnownAsync(method, request, cancellationToken) ?? throw new RpcException(NotBegun);
    }

    /// <returns>Null if no member has begun the call.</returns>
    private async Task<byte[]?> CallKnownAsync(string method, byte[] request, CancellationToken cancellationToken)
    {
        var known = members.Known;
        var first = Volatile.Read(ref _turn);
        for (var turn = first; turn < first + known.Count; turn++)
        {
            try
            {
                if (await CallMemberAsync(known[turn % known.Count], method, request, cancellationToken) is { } response)
                {
                    Volatile.Write(ref _turn, turn);
                    return response;
                }
            }
            catch (Exception failure) when (RemoteMembers.IsUnanswered(failure))
            {
                Volatile.Write(ref _turn, turn + 1);
                cancellationToken.ThrowIfCancellationRequested();
                if (!WasNeverSent(failure))
                {
                    throw new RpcException(new Status(StatusCode.Unavailable, failure.GetBaseException().Message));
                }
            }
        }

        return null;
    }

    private async Task<byte[]?> CallMemberAsync(string member, string method, byte[] request, CancellationToken cancellationToken)
    {
        using var response = await members.PostAsync(member, ElasticEndpoints.CallPath + method, request, cancellationToken);
        if (response.Headers.TryGetValues(ElasticEndpoints.StatusHeader, out var code))
        {
            var detail = await response.Content.ReadAsStringAsync(cancellationToken);
            return detail == NotBegun.Detail
                ? null
                : throw new RpcException(new Status((StatusCode)int.Parse(code.First(), CultureInfo.InvariantCulture), detail));
        }

        return response.StatusCode is HttpStatusCode.ServiceUnavailable or HttpStatusCode.Forbidden or HttpStatusCode.NotFound
            ? null
            : await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(cancellationToken);
    }
}
