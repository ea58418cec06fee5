using System.Net;
using System.Net.Http;
using System.Net.Http.Json;
using Microsoft.Extensions.ServiceDiscovery;

namespace Coordination.ServiceDiscovery;

/// <summary>
/// Sends requests for <c>leader.NAME</c> with the leader's fencing token. It waits while there is no leader, and repeats requests that a
/// former leader refused or that reached no instance. The handler calls .NET's handler for service discovery, which selects the address,
/// and that calls a <see cref="TokenHandler"/>.
/// </summary>
internal sealed class LeaderHandler(FollowedRegistry registry) : DelegatingHandler
{
    private static readonly TimeSpan PauseFirst = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    /// <summary>Each registry of the application has its own handlers.</summary>
    private readonly HttpRequestOptionsKey<Attempt> _attempt = new($"Coordination.ServiceDiscovery.Leader.{Guid.NewGuid()}");

    public DelegatingHandler CreateTokenHandler() => new TokenHandler(registry, _attempt);

    /// <inheritdoc/>
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        request.RequestUri is { } url && url.Host.Contains($"{ServiceLeader.LeaderName}.", StringComparison.OrdinalIgnoreCase)
        && ServiceEndpointQuery.TryParse(url.GetLeftPart(UriPartial.Authority), out var query)
            ? SendToLeaderAsync(request, query.ServiceName, cancellationToken)
            : base.SendAsync(request, cancellationToken);

    private async Task<HttpResponseMessage> SendToLeaderAsync(HttpRequestMessage request, string name, CancellationToken cancellationToken)
    {
        var backoff = new Backoff(PauseFirst, PauseMax, registry.Time);
        for (long? firstFailure = null; ;)
        {
            var attempt = new Attempt(name);
            request.Options.Set(_attempt, attempt);
            HttpRequestException? failure = null;
            try
            {
                var response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
                if (attempt.State is null || (int)response.StatusCode != ServiceLeader.RefusedStatus
                    || (attempt.IsSent && !IsRepeatable(request.Content)))
                {
                    return response;
                }

                response.Dispose();
            }
            catch (HttpRequestException unsent) when (
                attempt.State is not null && unsent.HttpRequestError == HttpRequestError.ConnectionError)
            {
                failure = unsent;
            }

            if (registry.Time.GetElapsedTime(firstFailure ??= registry.Time.GetTimestamp()) >= ServiceLeader.WaitDefault)
            {
                throw new HttpRequestException(
                    $"'{name}' has had no leader that accepts requests for {ServiceLeader.WaitDefault.TotalSeconds} seconds. The request "
                    + "was not processed. 'coordctl elections' shows the candidates.",
                    failure, HttpStatusCode.ServiceUnavailable);
            }

            using var either = CancellationTokenSource.CreateLinkedTokenSource(attempt.State.Replaced.Token, cancellationToken);
            await backoff.WaitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>
    /// Returns whether a request body can be sent again. A gRPC stream cannot, because it would continue with its next message.
    /// </summary>
    private static bool IsRepeatable(HttpContent? content) => content switch
    {
        null or ByteArrayContent or ReadOnlyMemoryContent or JsonContent => true,
        MultipartContent parts => parts.All(IsRepeatable),
        _ => content.GetType().Name.StartsWith("PushUnaryContent", StringComparison.Ordinal),
    };

    /// <summary>One attempt to send a request.</summary>
    /// <param name="name">The host in its URL.</param>
    private sealed class Attempt(string name)
    {
        public string Name => name;

        /// <summary>Gets or sets the state in which the leader was chosen; null if the host is not the leader of a service.</summary>
        public ServiceState? State { get; set; }

        public bool IsSent { get; set; }
    }

    /// <summary>Adds the token. Refuses the request itself if the selected address is not that of the current leader.</summary>
    private sealed class TokenHandler(FollowedRegistry registry, HttpRequestOptionsKey<Attempt> key) : DelegatingHandler
    {
        /// <inheritdoc/>
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Options.TryGetValue(key, out var attempt) && (attempt.State = registry.FindElected(attempt.Name)) is { } state)
            {
                if (state.Leader is not { } leader || !InstanceEndpoints.IsAt(leader, request.RequestUri!))
                {
                    return Task.FromResult(new HttpResponseMessage(HttpStatusCode.MisdirectedRequest));
                }

                attempt.IsSent = true;
                request.Headers.Remove(ServiceLeader.TokenHeader);
                request.Headers.Add(ServiceLeader.TokenHeader, $"{leader.LeaderToken}");
            }

            return base.SendAsync(request, cancellationToken);
        }
    }
}
