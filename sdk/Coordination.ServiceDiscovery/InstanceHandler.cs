using System.Net.Http;

namespace Coordination.ServiceDiscovery;

/// <summary>
/// Sends a request to an instance, records the outcome, and tries another instance if that is safe. It runs after .NET's handler for
/// service discovery, and replaces its choice, which is always round robin.
/// </summary>
internal sealed class InstanceHandler(RegistryEndpointProviderFactory registry, Random random) : DelegatingHandler
{
    private const int RetriesMax = 2;

    private TimeSpan Now => registry.Registry.Time.GetMonotonic();

    /// <inheritdoc/>
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (!request.Options.TryGetValue(ServiceUrlHandler.Unresolved, out var url) || url is null)
        {
            return base.SendAsync(request, cancellationToken);
        }

        var call = registry.FindCall(url, request);
        var first = call?.FindNext(failed: null, random, Now);
        if (first is not null || url.Authority != request.RequestUri!.Authority)
        {
            HttpRepeats.Prevent(request);
        }

        return first is not null ? SendWithRetriesAsync(request, url, call!, first, cancellationToken)
            : call?.FindMismatch() is { } mismatch ? Task.FromException<HttpResponseMessage>(mismatch)
            : base.SendAsync(request, cancellationToken);
    }

    private async Task<HttpResponseMessage> SendWithRetriesAsync(
        HttpRequestMessage request, Uri url, ServiceCall call, CallTarget target, CancellationToken cancellationToken)
    {
        var (budget, retries, asked) = (call.Service.Observed.Retries, RetriesMax, (request.Version, request.VersionPolicy));
        budget.Deposit();
        while (true)
        {
            target.Direct(request, url);
            InstanceConnections.Mark(request, call.IsLastChoice);
            var sentTo = request.RequestUri;
            try
            {
                return await AttemptAsync(request, call, target, cancellationToken).ConfigureAwait(false);
            }
            catch (HttpRequestException failure) when (HttpRepeats.IsUnsent(failure) && !ReferenceEquals(request.RequestUri, sentTo))
            {
                throw new UnresolvedRedirectException(request.RequestUri!, failure);
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested && !call.IsForLeader)
            {
                var outcome = CallOutcomes.OfException(failure);
                var isUnsent = outcome == CallOutcome.Unreachable || failure is SuspectAddressException;
                var isRepeatable = outcome.IsOutage() && request.Content is null && HttpRepeats.IsIdempotent(request.Method.Method);

                // The primary handler changes the URL when it follows a redirect. The instance has processed the request then.
                if (!ReferenceEquals(request.RequestUri, sentTo) || call.FindNext(target, random, Now) is not { } next
                    || !(isUnsent || (isRepeatable && (call.HasShare(next) || !call.HasShare(target))
                        && retries-- > 0 && budget.TryWithdraw())))
                {
                    throw;
                }

                target = next;
            }
            finally
            {
                (request.Version, request.VersionPolicy) = asked;
            }
        }
    }

    private async Task<HttpResponseMessage> AttemptAsync(
        HttpRequestMessage request, ServiceCall call, CallTarget target, CancellationToken cancellationToken)
    {
        var (service, guard, traffic) = (call.Service, call.Service.Observed.Guard, call.Service.Observed.Traffic);
        var (began, outcome, sentTo) = (Now, CallOutcome.Unknown, request.RequestUri);
        var hasBody = false;
        target.State.Begin(traffic, began);
        try
        {
            if (guard.HasSuspects
                && await guard.CheckAsync(service.Name, target.Address, cancellationToken).ConfigureAwait(false) is { } refusal)
            {
                throw refusal;
            }

            var response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
            outcome = CallOutcomes.OfResponse(response);
            if (PendingBody.Find(response, outcome, Now - began) is { } body)
            {
                target.State.BeginBody();
                await ObservedResponse.AttachAsync(
                    response, (isBroken, isCancelled) => End(body.End(isBroken, isCancelled, Now - began)), registry.Registry.Time)
                    .ConfigureAwait(false);
                hasBody = true;
            }

            return response;
        }
        catch (Exception failure) when (ReferenceEquals(request.RequestUri, sentTo))
        {
            outcome = !cancellationToken.IsCancellationRequested ? CallOutcomes.OfException(failure)
                : failure is SuspectWaitException ? CallOutcome.Unknown
                : CallOutcome.Abandoned;

            // An instance may close the connection during an upload to reject it, and the caller's own stream can fail.
            outcome = outcome == CallOutcome.Unanswered && request.Content is not null ? CallOutcome.ServerError : outcome;
            if (AddressGuard.FindCause(failure) is { } cause)
            {
                guard.Suspect(service.Name, target.Address, cause);
            }

            throw;
        }
        finally
        {
            var now = Now;
            outcome = traffic.Judge(outcome, call.IsSubscription, now - began, now);
            if (!hasBody)
            {
                End((call.Judge(target, outcome), now - began));
            }
        }

        void End((CallOutcome Outcome, TimeSpan? Waited) end) =>
            service.Count(target, target.State.End(end.Outcome, traffic, began, end.Waited, Now), call.IsBalanced, Now);
    }
}
