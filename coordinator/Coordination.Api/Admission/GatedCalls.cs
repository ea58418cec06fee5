using System.Buffers;
using Coordination.Partitioning.Requests;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Admission;

/// <summary>Decides which calls pass the <see cref="OverloadGate"/>, and which of them count as one client.</summary>
internal static class GatedCalls
{
    private static readonly string[] RenewalEnds =
    [
        "/LeaseKeepAlive", "/lease/keepalive", ".LockStreams/Attach", "/RenewSession", "/renew", "/heartbeat", "/extend",
    ];

    private static readonly SearchValues<string> ConsulRenewals = SearchValues.Create(
        ["/v1/session/renew/", "/v1/agent/check/pass/", "/v1/agent/check/update/"], StringComparison.Ordinal);

    /// <summary>Delays a call while the member is overloaded. Renewals and probes never wait.</summary>
    /// <exception cref="RefusedException">The client has ended the call.</exception>
    public static Task EnterAsync(this OverloadGate gate, IFeatureCollection features)
    {
        var request = features.GetRequiredFeature<IHttpRequestFeature>();
        if (gate.TryEnter() || IsUrgent(request.Path))
        {
            return Task.CompletedTask;
        }

        // The user is not known yet, and one client can have hundreds of connections.
        var headers = request.Headers;
        var address = features.Get<IHttpConnectionFeature>()?.RemoteIpAddress;
        var client = HashCode.Combine(address, headers["token"], headers.Authorization, headers["X-Consul-Token"]);
        return gate.WaitAsync(client, features.GetRequiredFeature<IHttpRequestLifetimeFeature>().RequestAborted);
    }

    private static bool IsUrgent(string path) => path is "/health" or "/livez" or "/readyz" || path.AsSpan().ContainsAny(ConsulRenewals)
        || RenewalEnds.Any(end => path.EndsWith(end, StringComparison.OrdinalIgnoreCase));
}
