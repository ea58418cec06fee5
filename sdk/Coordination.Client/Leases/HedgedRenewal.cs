using Grpc.Core;

namespace Coordination.Client;

/// <summary>
/// Sends one renewal to several endpoints in parallel. A cluster of five survives two unresponsive members, but a short lease would expire
/// while the client waits for each of them in turn.
/// </summary>
internal sealed class HedgedRenewal(Authenticator authenticator, TimeProvider time)
{
    /// <summary>A smaller cluster survives only one failure, so trying the next endpoint is enough.</summary>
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
        var auth = connection is null ? endpoint.Auth : new Etcd.Auth.AuthClient(connection);
        var headers = authenticator.Current;
        var canSignIn = authenticator.HasUser;
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                headers ??= await authenticator.SignInAsync(auth, endpoint.Address, cancellationToken).ConfigureAwait(false);
                var sentAt = time.GetTimestamp();
                using var call = LeaseClient.RenewOnce(leases, id, new(headers.LeaderRequired, cancellationToken: cancellationToken));
                return new Result(endpoint, sentAt, await call.ConfigureAwait(false));
            }
            catch (RpcException error) when (canSignIn && CallFailure.IsTokenRejected(error.Status))
            {
                // Sign in at this member, because the shared sign-in may be waiting for one that is cut off.
                (headers, canSignIn) = (null, false);
            }
            catch (RpcException error) when (CallFailure.IsTokenRejected(error.Status) || error.StatusCode == StatusCode.PermissionDenied
                || error.Status.Detail == CallFailure.PasswordRejected)
            {
                // The other members would refuse, too. The keeper's next stream handles the refusal.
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
