using Coordination.Formats;

namespace Coordination.Proxy;

/// <summary>The routes of a service that has lost its last instance.</summary>
internal static class StoppedService
{
    /// <summary>Returns an instance that only declares the routes.</summary>
    public static ServiceInstance ToInstance(string service, ExpectedService record) => new()
    {
        Service = service,
        Id = record.Instance ?? string.Empty,
        Address = string.Empty,
        Metadata = record.Metadata?.Where(static pair => pair.Value is not null).ToDictionary() ?? [],
    };

    /// <summary>Returns a route as it is kept. Its order is at least 0, so that it takes no requests from available services.</summary>
    public static RouteDeclaration Keep(RouteDeclaration route) => route with { IsRemoved = true, Order = Math.Max(route.Order, 0) };
}
