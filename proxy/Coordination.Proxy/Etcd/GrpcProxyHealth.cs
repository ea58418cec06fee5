using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Proxy;

/// <summary>
/// Answers <c>/health</c> and <c>/proxy/health</c> of the gRPC proxy, in etcd's format. The first needs a member that reads, the second
/// also a watch. Any thread.
/// </summary>
internal sealed class GrpcProxyHealth(EtcdUpstream upstream) : IDisposable
{
    public const string ClusterPath = "/health";
    public const string ProxyPath = "/proxy/health";

    private static readonly TimeSpan ReadMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WatchMax = TimeSpan.FromSeconds(3);
    private static readonly ByteString Key = ByteString.CopyFromUtf8("a");

    private readonly GrpcChannel _channel = upstream.CreateChannel();

    /// <summary>Answers a request.</summary>
    public async Task AnswerAsync(HttpContext http)
    {
        var problem = await FindProblemAsync(http.Request.Path == ProxyPath, http.RequestAborted);
        http.Response.StatusCode = problem is null ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        await http.Response.WriteAsJsonAsync(
            new Dictionary<string, string> { ["health"] = problem is null ? "true" : "false", ["reason"] = problem ?? string.Empty },
            EtcdProxyJson.Default.Texts, cancellationToken: http.RequestAborted);
    }

    /// <inheritdoc/>
    public void Dispose() => _channel.Dispose();

    private async Task<string?> FindProblemAsync(bool withWatch, CancellationToken cancellationToken)
    {
        try
        {
            await new KV.KVClient(_channel).RangeAsync(
                new RangeRequest { Key = Key, KeysOnly = true }, deadline: DateTime.UtcNow + ReadMax, cancellationToken: cancellationToken);
        }
        catch (RpcException failure) when (!IsForUsers(failure))
        {
            return $"GET ERROR:{failure.Status.Detail}";
        }

        return withWatch && !await CanWatchAsync(cancellationToken) ? "WATCH TIMEOUT" : null;
    }

    private async Task<bool> CanWatchAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var watch = new Watch.WatchClient(_channel).Watch(
                deadline: DateTime.UtcNow + WatchMax, cancellationToken: cancellationToken);
            await watch.RequestStream.WriteAsync(
                new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Key } }, cancellationToken);
            return await watch.ResponseStream.MoveNext(cancellationToken);
        }
        catch (Exception broken) when (broken is RpcException or IOException or HttpRequestException or InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>Returns whether a member works, but the proxy may not read the key, since it has no user.</summary>
    private static bool IsForUsers(RpcException refusal) =>
        refusal.StatusCode is StatusCode.PermissionDenied or StatusCode.Unauthenticated or StatusCode.InvalidArgument;
}
