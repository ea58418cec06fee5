using System.Runtime.CompilerServices;
using System.Text.Json;
using Yarp.ReverseProxy.Configuration;

namespace Coordination.Proxy;

/// <summary>Stores the rules of a route in the metadata of YARP's route. They are parsed once for each route.</summary>
internal static class RoutePolicy
{
    private const string Key = "coordination.rules";

    private static readonly ConditionalWeakTable<RouteConfig, RouteRules> Read = [];

    /// <summary>Returns the metadata for a route; null if there are no rules.</summary>
    public static IReadOnlyDictionary<string, string>? Write(RouteRules rules) => rules == RouteRules.Default
        ? null
        : new Dictionary<string, string>(StringComparer.Ordinal) { [Key] = JsonSerializer.Serialize(rules, PolicyJson.Default.RouteRules) };

    /// <summary>Returns the rules of a route; a route that the proxy did not create has none.</summary>
    public static RouteRules Of(RouteConfig route) => route.Metadata is null
        ? RouteRules.Default
        : Read.GetValue(route, static route => route.Metadata!.GetValueOrDefault(Key) is { } text
            ? JsonSerializer.Deserialize(text, PolicyJson.Default.RouteRules) ?? RouteRules.Default
            : RouteRules.Default);
}
