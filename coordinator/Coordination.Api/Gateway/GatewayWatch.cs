using Coordination.Api.Json;
using Coordination.Api.Local;
using Coordination.Api.Watching;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Api.Gateway;

/// <summary>
/// The Watch service by plain HTTP: a client that has said what it wants to see, and says no more, gets a line for each response until it
/// leaves.
/// </summary>
internal static class GatewayWatch
{
    /// <summary>The name of the method. It is not bound like the others, because its responses are encoded without gRPC.</summary>
    public const string Method = "/etcdserverpb.Watch/Watch";

    /// <summary>Serves one call.</summary>
    public static Task ServeAsync(WatchService service, HttpContext http) => JsonCall.StreamAsync<WatchRequest, WatchResponse>(
        http, WatchRequest.Parser, (requests, responses) => ServeAsync(service, requests, responses, http, http.RequestAborted));

    /// <summary>Serves one call whose responses are written one by one, as JSON or for a grain.</summary>
    public static async Task ServeAsync(
        WatchService service, IAsyncStreamReader<WatchRequest> requests, IServerStreamWriter<WatchResponse> responses, HttpContext http,
        CancellationToken left)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(left);
        var client = await service.IdentifyAsync(http).ConfigureAwait(false);
        using var watch = new LocalWatch(service, client, ended.Token);
        var asking = AskAsync(requests, watch, ended.Token);
        var telling = TellAsync(watch, responses, ended.Token);
        if (await Task.WhenAny(asking, telling).ConfigureAwait(false) == asking && asking.IsCompletedSuccessfully)
        {
            await telling.ConfigureAwait(false);
            return;
        }

        // Cancel the other task, and throw the error of the task that failed first.
        var first = asking.IsCompleted ? asking : telling;
        await ended.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(asking, telling).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first.ConfigureAwait(false);
    }

    private static async Task AskAsync(IAsyncStreamReader<WatchRequest> requests, LocalWatch watch, CancellationToken ended)
    {
        while (await requests.MoveNext(ended).ConfigureAwait(false))
        {
            await watch.WriteAsync(requests.Current, ended).ConfigureAwait(false);
        }
    }

    private static async Task TellAsync(LocalWatch watch, IServerStreamWriter<WatchResponse> responses, CancellationToken ended)
    {
        while (await watch.MoveNext(ended).ConfigureAwait(false))
        {
            await responses.WriteAsync(watch.Current, ended).ConfigureAwait(false);
        }
    }
}
