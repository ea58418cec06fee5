using System.Text.RegularExpressions;
using Coordination.Partitioning.Requests;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Admission;

/// <summary>Decides which calls pass the <see cref="OverloadGate"/>, and which of them count as one client.</summary>
internal static partial class GatedCalls
{
    /// <summary>Gets the paths of renewals and probes: in gRPC, the HTTP API, etcd's HTTP routes, and Consul's API.</summary>
    [GeneratedRegex(
        @"^/([\w.]+/(LeaseKeepAlive|Attach|RenewSession|Heartbeat|Extend)"
        + "|v1/(attach|sessions/[^/]+/renew|services/[^/]+/instances/[^/]+/heartbeat|queues/[^/]+/claims/[^/]+/extend)"
        + @"|v3\w*/lease/keepalive|health|(livez|readyz)(/\w+)?|grpc\.health\.v1\.Health/Check"
        + "|v1/(session/renew|agent/check/(pass|warn|fail|update))/.*)$",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Urgent { get; }

    /// <summary>Delays a call while the member is overloaded. Renewals and probes never wait.</summary>
    /// <exception cref="RefusedException">The client has ended the call.</exception>
    public static Task EnterAsync(this OverloadGate gate, IFeatureCollection features)
    {
        var request = features.GetRequiredFeature<IHttpRequestFeature>();
        if (gate.TryEnter() || Urgent.IsMatch(request.Path))
        {
            return Task.CompletedTask;
        }

        // The user is not known yet, and one client can have hundreds of connections.
        var headers = request.Headers;
        var address = features.Get<IHttpConnectionFeature>()?.RemoteIpAddress;
        var client = HashCode.Combine(address, headers["token"], headers.Authorization, headers["X-Consul-Token"]);
        return gate.WaitAsync(client, features.GetRequiredFeature<IHttpRequestLifetimeFeature>().RequestAborted);
    }
}
