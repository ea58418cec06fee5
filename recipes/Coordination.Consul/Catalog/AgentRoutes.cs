using System.Security.Cryptography;

namespace Coordination.Consul;

/// <summary>
/// The routes that list the services of an agent. They exclude imported services, external ones, and those of other machines, because Nomad
/// deregisters unknown services that it finds in this list.
/// </summary>
internal sealed class AgentRoutes(CatalogCopy catalog, CatalogJson json, AgentNode agent)
{
    public Route[] All =>
    [
        Route.Get("agent/services", GetServicesAsync), Route.Get("agent/checks", GetChecksAsync),
        Route.Get("agent/service/", GetDefinitionAsync),
        Route.Get("agent/health/service/id/", request => GetByIdAsync(request, one => HealthReply(request, one.Status, Health(one)))),
        Route.Get("agent/health/service/name/", GetHealthByNameAsync),
    ];

    private Task<Reply> GetServicesAsync(ConsulRequest request)
    {
        var filter = Filter.Read(request);
        return catalog.QueryAllAsync(request, all => Reply.Of(CatalogJson.ById(
            OfAgent(request, all).Select(one => (one, one.Id, Json: json.Service(one))).Where(entry => filter(entry.Json)))));
    }

    private Task<Reply> GetChecksAsync(ConsulRequest request)
    {
        var filter = Filter.Read(request);
        return catalog.QueryAllAsync(request, all =>
        {
            var checks = CatalogJson.ById(
                from one in OfAgent(request, all)
                from check in one.Checks
                let entry = CatalogJson.Check(one, check)
                where check.Id != Check.NodeMaintenanceId && filter(entry)
                select (one, check.Id, entry));
            if (agent.Maintenance is { } reason && CatalogJson.Check(agent.Name, Check.OfNodeMaintenance(reason)) is var own && filter(own))
            {
                checks[Check.NodeMaintenanceId] = own;
            }

            return Reply.Of(checks);
        });
    }

    /// <summary>With <c>hash</c>, the request waits until the definition has another one. Checks are not part of the definition.</summary>
    private Task<Reply> GetDefinitionAsync(ConsulRequest request) => GetByIdAsync(request, one =>
    {
        var service = json.Service(one);
        var content = service.DeepClone().AsObject();
        content.Remove("CreateIndex");
        content.Remove("ModifyIndex");
        var hash = Convert.ToHexStringLower(SHA256.HashData(Reply.Of(content).Body.Span).AsSpan(0, 8));
        service["ContentHash"] = hash;
        return Reply.Of(service) with { ContentHash = hash };
    });

    private async Task<Reply> GetByIdAsync(ConsulRequest request, Func<Registration, Reply> create)
    {
        var known = await catalog.GetServiceAsync(request, request.RequireName("service ID"));
        return await catalog.QueryServiceAsync(
            request, known.Instance.Service,
            all => create(all.FirstOrDefault(one => one.Stored.Key == known.Stored.Key) ?? throw CatalogCopy.UnknownService(request.Name)));
    }

    private Task<Reply> GetHealthByNameAsync(ConsulRequest request) => catalog.QueryServiceAsync(
        request, request.RequireName("service name"),
        all => OfAgent(request, all).ToList() is { Count: > 0 } found
            ? HealthReply(request, found.Max(static one => one.Status), Json.List(found.Select(Health)))
            : throw ConsulException.NotFound($"ServiceName {request.Name} Not Found"));

    private static IEnumerable<Registration> OfAgent(ConsulRequest request, IEnumerable<Registration> all) =>
        all.Where(one => one.IsOfAgent && request.Origin.CanSee(one));

    private JsonObject Health(Registration registration) => new()
    {
        ["AggregatedStatus"] = InstanceDocument.TextOf(registration.Status),
        ["Service"] = json.Service(registration),
        ["Checks"] = Json.List(CatalogJson.Checks(registration)),
    };

    private static Reply HealthReply(ConsulRequest request, InstanceHealth status, JsonNode body)
    {
        var code = status switch
        {
            InstanceHealth.Passing => StatusCodes.Status200OK,
            InstanceHealth.Warning => StatusCodes.Status429TooManyRequests,
            _ => StatusCodes.Status503ServiceUnavailable,
        };
        return request.Find("format") == "text"
            ? Reply.Text(code, InstanceDocument.TextOf(status))
            : Reply.Of(body) with { Status = code };
    }
}
