namespace Coordination.Consul;

/// <summary>The routes that read <c>catalog</c> and <c>health</c>.</summary>
/// <param name="catalog">The registry.</param>
/// <param name="json">Writes the entries.</param>
/// <param name="agent">This agent; null for the catalog of another site.</param>
/// <param name="failover">Chooses between the sites; null if there is no choice.</param>
internal sealed class CatalogRoutes(CatalogCopy catalog, CatalogJson json, AgentNode? agent, HealthFailover? failover)
{
    public Route[] All =>
    [
        Route.Get("catalog/services", GetServicesAsync), Route.Get("catalog/service/", GetServiceAsync),
        Route.Get("catalog/nodes", GetNodesAsync), Route.Get("catalog/node/", request => GetNodeAsync(request, asList: false)),
        Route.Get("catalog/node-services/", request => GetNodeAsync(request, asList: true)),
        Route.Get("health/service/", GetHealthAsync), Route.Get("health/checks/", GetServiceChecksAsync),
        Route.Get("health/node/", GetNodeChecksAsync), Route.Get("health/state/", GetStateAsync),
    ];

    private Task<Reply> GetServicesAsync(ConsulRequest request)
    {
        var (selects, filter) = (ReadSelection(request), Filter.Read(request));
        return catalog.QueryAllAsync(request, all => Reply.Of(Json.Map(
            from registration in all
            where selects(registration) && (!request.Has("filter") || filter(json.FlatEntry(registration)))
            group registration.Instance.Tags by registration.Instance.Service into service
            select (service.Key, (JsonNode)Json.Texts(service.SelectMany(static tags => tags).Distinct().Order(StringComparer.Ordinal))))));
    }

    private Task<Reply> GetServiceAsync(ConsulRequest request) =>
        catalog.QueryServiceAsync(request, request.RequireName("service name"), ListOf(request, all => all.Select(json.FlatEntry)));

    private Task<Reply> GetNodesAsync(ConsulRequest request) => catalog.QueryNodesAsync(
        request,
        ListOf(request, all => NodesFirst(all).DistinctBy(static one => one.Node.Name, StringComparer.OrdinalIgnoreCase)
            .OrderBy(static one => one.Node.Name, StringComparer.Ordinal).Select(json.Node)));

    private async Task<Reply> GetNodeAsync(ConsulRequest request, bool asList)
    {
        var (name, filter) = (request.RequireName("node name"), Filter.Read(request));

        // An agent that has just started is not registered yet.
        var own = agent?.IsNamed(name) == true ? await agent.GetAsync(request.Aborted) : null;
        return await catalog.QueryNodesAsync(request, all =>
        {
            Registration[] found = [.. NodesFirst(all.Where(one => one.IsOn(name)))];
            var node = found is [var first, ..] ? json.Node(first) : own is null ? null : json.Node(own);
            var services = found.Where(static one => !one.IsOnlyNode).Select(one => (one, one.Id, Json: json.Service(one)))
                .Where(service => filter(service.Json));
            return Reply.Of(node is null ? null : new JsonObject
            {
                ["Node"] = node,
                ["Services"] = asList ? Json.List(services.Select(static service => service.Json)) : CatalogJson.ById(services),
            });
        });
    }

    /// <summary>Sorts the entries of running agents first, because they have the current node data.</summary>
    private static IEnumerable<Registration> NodesFirst(IEnumerable<Registration> all) =>
        all.OrderBy(static one => one.OwnNode is null ? 2 : one.Instance.Lease == LeaseId.None ? 1 : 0);

    private Task<Reply> GetHealthAsync(ConsulRequest request)
    {
        var needsPassing = request.FindSwitch("passing") ?? false;
        var (service, selects) = (request.RequireName("service name"), ReadSelection(request));
        if (failover is not null && needsPassing && CanFailOver(request))
        {
            return failover.QueryAsync(request, service, selects, (all, datacenter) => Create(all, new CatalogJson(datacenter), null));
        }

        var filter = request.Has("filter") ? Filter.Read(request) : null;
        return catalog.QueryWeightedAsync(request, service, (all, index) => (index, () => Create(all.Where(selects), json, filter)));

        Reply Create(IEnumerable<Registration> selected, CatalogJson writer, Func<JsonNode, bool>? test) =>
            Reply.Of(Json.List(HealthEntries.List(selected, writer, needsPassing, test)));
    }

    /// <summary>A request stays local if it names its datacenter or a role. A filter could select by either of them.</summary>
    private static bool CanFailOver(ConsulRequest request) =>
        request.GetAll("dc").Length == 0 && request.GetAll("filter").Length == 0
        && request.GetAll("tag").All(static tag => ServiceLeader.FindRole(tag) is null or InstanceRole.Any);

    private Task<Reply> GetServiceChecksAsync(ConsulRequest request) => catalog.QueryServiceAsync(
        request, request.RequireName("service name"),
        ListOf(request, static all => CatalogJson.Checks(all).Where(static check => (string?)check["ServiceID"] != "")));

    private Task<Reply> GetNodeChecksAsync(ConsulRequest request)
    {
        var name = request.RequireName("node name");
        return catalog.QueryAllAsync(request, ListOf(request, all => CatalogJson.Checks(all.Where(one => one.IsOn(name)))));
    }

    private Task<Reply> GetStateAsync(ConsulRequest request)
    {
        InstanceHealth? status = request.RequireName("check state") == "any" ? null : Check.ParseStatus(request.Name);
        return catalog.QueryAllAsync(request, ListOf(request, all => CatalogJson.Checks(all, status)));
    }

    /// <summary>Returns a function that creates a list from the instances and entries that a request selects.</summary>
    private static Func<IEnumerable<Registration>, Reply> ListOf(
        ConsulRequest request, Func<IEnumerable<Registration>, IEnumerable<JsonNode>> entries)
    {
        var (selects, filter) = (ReadSelection(request), Filter.Read(request));
        return all => Reply.Of(Json.List(entries(all.Where(selects)).Where(filter)));
    }

    private static Func<Registration, bool> ReadSelection(ConsulRequest request)
    {
        string[] tags = [.. request.GetAll("tag").Distinct(StringComparer.OrdinalIgnoreCase)];
        string[][] meta = [.. request.GetAll("node-meta").Select(static text => text.Split(':', 2))];
        return registration => InstanceFilter.HasTags(registration.Instance, tags, StringComparer.OrdinalIgnoreCase)
            && meta.All(pair => registration.Node.Meta?.GetValueOrDefault(pair[0]) == pair.ElementAtOrDefault(1));
    }
}
