using System.Runtime.CompilerServices;
using Coordination.Client;
using Coordination.Ctl.Connections;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Ctl.Keys;

/// <summary>Follows the events of a range. If the connection breaks, it continues on another server without missing one.</summary>
internal static class WatchFollower
{
    /// <summary>
    /// Returns the responses with events, and the progress notifications that the request asks for. The last one says why the server has
    /// ended the watch.
    /// </summary>
    public static IAsyncEnumerable<WatchResponse> FollowAsync(
        Connection connection, WatchCreateRequest request, CancellationToken cancellationToken = default) =>
        FollowAsync(connection, request, static headers => headers, cancellationToken);

    /// <summary>Does the same with changed metadata.</summary>
    public static async IAsyncEnumerable<WatchResponse> FollowAsync(
        Connection connection, WatchCreateRequest request, Func<Metadata, Metadata> changeHeaders,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        request = request.Clone();
        var canSignIn = true;
        while (true)
        {
            using var stream = await OpenAsync(connection, changeHeaders, request, cancellationToken);
            var (server, isBroken) = (connection.Current, true);
            while (await ReadAsync(stream, cancellationToken) is { } response)
            {
                if (canSignIn && connection.User is not null && IsTokenRejected(response))
                {
                    (canSignIn, isBroken) = (false, false);
                    connection.SignOut();
                    break;
                }

                canSignIn = true;
                var isProgress = request.ProgressNotify && !response.Created && response.Events.Count == 0;
                if (response.Events.Count > 0 || response.Canceled || isProgress)
                {
                    yield return response;
                }

                if (response.Canceled)
                {
                    yield break;
                }

                // The header has the revision of the store, which can be later than that of these events.
                if (response.Events.Count > 0)
                {
                    request.StartRevision = response.Events[^1].Kv.ModRevision + 1;
                }
                else if (request.StartRevision == 0 || isProgress)
                {
                    request.StartRevision = Math.Max(request.StartRevision, response.Header.Revision + 1);
                }
            }

            if (isBroken)
            {
                await connection.FailOverAsync(server, cancellationToken);
            }
        }
    }

    /// <summary>The reason has Go's format for a gRPC status: <c>rpc error: code = CODE desc = MESSAGE</c>.</summary>
    private static bool IsTokenRejected(WatchResponse response) =>
        response.Canceled && CallFailure.IsTokenRejected(new Status(StatusCode.Unknown, response.CancelReason.Split(" desc = ")[^1]));

    /// <summary>Opens the watch on any server. Unlike a write, it is safe to repeat after an interruption.</summary>
    private static async Task<AsyncDuplexStreamingCall<WatchRequest, WatchResponse>> OpenAsync(
        Connection connection, Func<Metadata, Metadata> changeHeaders, WatchCreateRequest request, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var tried = connection.Current;
            try
            {
                return await connection.OpenAsync(
                    (server, headers) => OpenAsync(server, connection.RequireLeader(changeHeaders(headers)), request, cancellationToken),
                    cancellationToken);
            }
            catch (RpcException error) when (attempt < connection.Servers.Count && !cancellationToken.IsCancellationRequested
                && CallFailure.KindOf(error) == FailureKind.Interrupted)
            {
                await connection.FailOverAsync(tried, cancellationToken);
            }
        }
    }

    private static async Task<AsyncDuplexStreamingCall<WatchRequest, WatchResponse>> OpenAsync(
        Endpoint server, Metadata headers, WatchCreateRequest request, CancellationToken cancellationToken)
    {
        var stream =
            server.Watches.Watch(new CallOptions(headers, cancellationToken: cancellationToken));
        try
        {
            await stream.RequestStream.SendAsync(new WatchRequest { CreateRequest = request }, cancellationToken);
            await stream.ResponseHeadersAsync;
            return stream;
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    /// <summary>Returns the next response; null if the connection has broken.</summary>
    private static async Task<WatchResponse?> ReadAsync(
        AsyncDuplexStreamingCall<WatchRequest, WatchResponse> stream, CancellationToken cancellationToken)
    {
        try
        {
            return await stream.ResponseStream.MoveNext(cancellationToken) ? stream.ResponseStream.Current : null;
        }
        catch (RpcException error) when (
            !cancellationToken.IsCancellationRequested
            && CallFailure.KindOf(error) is FailureKind.NotDone or FailureKind.Interrupted)
        {
            return null;
        }
    }
}
