using Grpc.Core;

namespace Coordination.Client;

/// <summary>
/// Sends one renewal to several endpoints in parallel. A cluster of five survives two unresponsive members, but a short lease would expire
/// while the client waits for each of them in turn.
/// </summary>
internal sealed class HedgedRenewal(CallHeaders headers, TimeProvider time)
{
    /// <summary>With fewer endpoints, a majority survives only one failure, so trying the next endpoint is enough.</summary>
    public const int MinEndpoints = 4;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>Returns the first result, or null if the timeout passes or the call is cancelled.</summary>
    public async Task<Result?> SendAsync(IEnumerable<Endpoint> endpoints, LeaseId id, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var deadline = new Deadline(timeout, time, cancellationToken);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token);
        Task<Result?>[] attempts = [.. endpoints.Select(endpoint => RenewAsync(endpoint, id, ended.Token))];
        await Task.WhenAny(attempts).ConfigureAwait(false);
        await ended.CancelAsync().ConfigureAwait(false);
        return (await Task.WhenAll(attempts).ConfigureAwait(false)).OfType<Result>().MaxBy(static result => result.Response is not null);
    }

    private async Task<Result?> RenewAsync(Endpoint endpoint, LeaseId id, CancellationToken cancellationToken)
    {
        using var connection = endpoint.ConnectSeparately();
        var leases = connection is null ? endpoint.Leases : new Etcd.Lease.LeaseClient(connection);
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                var sentAt = time.GetTimestamp();
                using var call = LeaseClient.RenewOnce(leases, id, new(headers.LeaderRequired, cancellationToken: cancellationToken));
                return new Result(endpoint, sentAt, await call.ConfigureAwait(false));
            }
            catch (RpcException error) when (CallFailure.IsTokenRejected(error.Status) || error.StatusCode == StatusCode.PermissionDenied)
            {
                // The keeper's next stream handles expired tokens and missing permissions.
                return new Result(endpoint, 0, null);
            }
            catch (Exception failure) when (failure is TimeoutException || CallFailure.IsBrokenStream(failure))
            {
                await Task.Delay(Backoff.Spread(RetryDelay), time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        return null;
    }

    /// <summary>The endpoint that responded, the time of the request, and the response. The response is null after a refusal.</summary>
    public sealed record Result(Endpoint Endpoint, long SentAt, Etcd.LeaseKeepAliveResponse? Response);
}
