using System.Diagnostics;
using Grpc.Core;

namespace Coordination.Client;

/// <summary>
/// Limits the page size to what the link delivers within the attempt timeout. Otherwise a large page on a slow link would time out on
/// every retry. All reads of a client share the limit, so a restarted read keeps it. Thread-safe; a lost update is harmless.
/// </summary>
/// <param name="attemptTimeout">The time for a page.</param>
internal sealed class PageLimit(TimeSpan attemptTimeout)
{
    private const int Factor = 4;

    private long _keys = long.MaxValue;

    /// <summary>Starts one attempt to read a page, with a lower limit than that of the request if necessary.</summary>
    public AsyncUnaryCall<Etcd.RangeResponse> Read(Etcd.KV.KVClient server, Etcd.RangeRequest request, CallOptions options)
    {
        var keys = Math.Min(request.Limit, Volatile.Read(ref _keys));
        var call = server.RangeAsync(keys == request.Limit ? request : new Etcd.RangeRequest(request) { Limit = keys }, options);
        var response = ReceiveAsync(call, keys, options.CancellationToken);
        return new(response, Task.FromResult(Metadata.Empty), call.GetStatus, call.GetTrailers, call.Dispose);
    }

    private async Task<Etcd.RangeResponse> ReceiveAsync(AsyncUnaryCall<Etcd.RangeResponse> call, long keys, CancellationToken attempt)
    {
        var began = Stopwatch.GetTimestamp();
        var headers = call.ResponseHeadersAsync;
        try
        {
            var response = await call.ResponseAsync.ConfigureAwait(false);
            if (response.More && keys == Volatile.Read(ref _keys) && Stopwatch.GetElapsedTime(began) < attemptTimeout / Factor)
            {
                Volatile.Write(ref _keys, 2 * keys);
            }

            return response;
        }
        catch (Exception) when (attempt.IsCancellationRequested && headers.IsCompletedSuccessfully)
        {
            // The response had begun. A server that is away says nothing about the link.
            Volatile.Write(ref _keys, Math.Max(1, keys / Factor));
            throw;
        }
        finally
        {
            await ((Task)headers).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
