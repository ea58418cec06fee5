namespace Coordination.Consul;

/// <summary>Explains the parts of Consul's API that do not exist here.</summary>
internal static class LeftOutRoutes
{
    private static readonly (string[] Paths, string Text)[] All =
    [
        (
            ["connect/", "agent/connect/", "catalog/connect/", "health/connect/", "health/ingress/", "catalog/gateway-services/",
                "discovery-chain/", "config"],
            "The service mesh, its intentions and its configuration entries are not supported. Route traffic with coordination-proxy."),
        (["peering", "exported-services"], "Peering is not supported. coordination-proxy can follow the registries of several clusters."),
        (["query"], "Prepared queries are not supported. Use /v1/health/service/NAME with tag or filter."),
        (["acl/", "agent/token/"], "ACLs are not supported. Manage users and roles with coordctl, and send NAME:PASSWORD as the token."),
        (["coordinate/"], "Network coordinates and WAN federation are not supported."),
        (["event/"], "Events are not supported. Write a key, and wait for it with a blocking query."),
        (
            ["operator/", "snapshot", "agent/join/", "agent/leave", "agent/force-leave/", "agent/reload", "agent/monitor", "agent/metrics"],
            "The cluster cannot be operated through Consul's API. Use coordctl, and /metrics of the members."),
    ];

    /// <summary>Returns the refusal of a path after <c>/v1/</c> that has no route.</summary>
    public static ConsulException Refuse(string path) =>
        All.FirstOrDefault(part => part.Paths.Any(start => path.StartsWith(start, StringComparison.Ordinal))).Text is { } text
            ? ConsulException.LeftOut(text)
            : ConsulException.NotFound(
                "This path is not part of the supported Consul API. See docs/reference/consul.md for the routes below /v1/.");
}
