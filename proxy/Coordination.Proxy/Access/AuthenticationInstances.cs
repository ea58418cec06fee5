using Yarp.ReverseProxy;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Sends a check to an instance of a registered authentication service. Roles, splits, ejection and rollouts apply as they do to the
/// service's routed requests. Any thread.
/// </summary>
internal sealed class AuthenticationInstances(
    IProxyStateLookup state, InstancePicker picker, ServiceLeaders leaders, OutlierEjection outliers, RolloutCounters rollouts,
    TrafficSplit split, TimeProvider time)
{
    private const int AttemptsMax = 3;

    /// <summary>Classifies the response to a check, where a redirect is a refusal.</summary>
    public static CallOutcome OutcomeOf(int status) => status is >= 300 and < 400 ? CallOutcome.ClientError : CallOutcomes.OfStatus(status);

    /// <summary>Sends a request. If an instance fails without a response, another one is tried.</summary>
    /// <param name="service">The service.</param>
    /// <param name="context">The client's request.</param>
    /// <param name="create">Creates the request for a scheme, host and port.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="HttpRequestException">No instance responded.</exception>
    public async Task<HttpResponseMessage> SendAsync(
        string service, HttpContext context, Func<string, HttpRequestMessage> create, CancellationToken cancellationToken)
    {
        if (!state.TryGetCluster(service, out var cluster))
        {
            throw new HttpRequestException("it has no instance");
        }

        var policy = ClusterPolicy.Of(cluster.Model.Config);
        var role = policy.Reads ?? policy.Role;
        var leaderId = role == InstanceRole.Follower ? leaders.Find(cluster.ClusterId)?.Id : null;
        if (role == InstanceRole.Leader || (leaderId is not null
            && InstanceSelection.Filter(cluster.DestinationsState.AvailableDestinations, role, leaderId, port: null).Count == 0))
        {
            return await SendToLeaderAsync(cluster, policy, context, create, cancellationToken);
        }

        var candidates = InstanceSelection.Select(cluster, role, leaderId, port: null);
        if (candidates.Count > 0 && policy.Split is { Count: > 0 } shares)
        {
            // Routed requests use instances without a share as a last resort. Here, a faulty version could admit everyone.
            candidates = split.WithShare(shares, candidates) is { Count: > 0 } healthy
                ? healthy
                : split.WithShare(shares, InstanceSelection.Filter(cluster.DestinationsState.AllDestinations, role, leaderId, port: null));
            if (candidates.Count == 0)
            {
                throw new HttpRequestException(
                    $"none of its instances has a share. Change its split, or use 'coordctl rollout {service} --clear' after a rollout");
            }
        }

        for (var attempt = 1; picker.Pick(cluster, policy, candidates, policy.FindHashKey(context)) is { } instance; attempt++)
        {
            try
            {
                return await SendAsync(cluster, instance, token: null, context, create, cancellationToken);
            }
            catch (HttpRequestException) when (attempt < AttemptsMax && candidates.Count > 1)
            {
                candidates = [.. candidates.Where(other => other != instance)];
            }
        }

        throw new HttpRequestException("it has no instance");
    }

    private async Task<HttpResponseMessage> SendToLeaderAsync(
        ClusterState cluster, ServicePolicy policy, HttpContext context, Func<string, HttpRequestMessage> create,
        CancellationToken cancellationToken)
    {
        var search = new LeaderSearch(leaders, cluster, policy.LeaderWait ?? ServiceLeader.WaitDefault);
        while (await search.NextAsync(cancellationToken) is var (leader, token))
        {
            // After a completed rollout, the old version may still lead. A version that was rolled back must not decide.
            if (policy.OldVersion is not null && !TrafficSplit.HasShare(policy, leader))
            {
                throw new HttpRequestException("its leader has a version to which the rollout gives no share. Stop that instance");
            }

            try
            {
                var response = await SendAsync(cluster, leader, token, context, create, cancellationToken);
                if ((int)response.StatusCode != ServiceLeader.RefusedStatus)
                {
                    return response;
                }

                response.Dispose();
            }
            catch (HttpRequestException)
            {
                // The search waits for the next leader, or tries this one again.
            }
        }

        throw new HttpRequestException("it has no leader that responds");
    }

    private async Task<HttpResponseMessage> SendAsync(
        ClusterState cluster, DestinationState instance, FencingToken? token, HttpContext context, Func<string, HttpRequestMessage> create,
        CancellationToken cancellationToken)
    {
        var request = create(instance.Model.Config.Address.TrimEnd('/'));
        InstancePathBase.Add(request, instance);
        request.Version = DestinationTraits.FindHttpVersion(instance) ?? cluster.Model.Config.HttpRequest?.Version ?? request.Version;
        request.VersionPolicy = HttpVersionPolicy.RequestVersionExact;
        LeaderHeader.Set(request, token);
        var begin = time.GetTimestamp();
        try
        {
            var response = await cluster.Model.HttpClient.SendAsync(request, cancellationToken);
            Count(OutcomeOf((int)response.StatusCode));
            return response;
        }
        catch (Exception failure) when (!context.RequestAborted.IsCancellationRequested
            && (failure is OperationCanceledException || CallOutcomes.OfException(failure).IsOutage()))
        {
            Count(CallOutcome.Unanswered);
            throw;
        }
        catch (OperationCanceledException)
        {
            // A check is never a long poll.
            Count(time.GetElapsedTime(begin) >= ServiceTraffic.HangMin ? CallOutcome.Unanswered : CallOutcome.Abandoned);
            throw;
        }

        void Count(CallOutcome outcome)
        {
            outliers.Count(cluster, instance, outcome);
            rollouts.Count(cluster.ClusterId, instance, outcome, time.GetElapsedTime(begin));
        }
    }
}
