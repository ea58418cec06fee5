namespace Coordination.Consul;

/// <summary>The routes that register external services in the catalogue, each on a node with a name.</summary>
internal sealed class ExternalRoutes(CatalogCopy catalog)
{
    public Route[] All => [Route.Put("catalog/register", RegisterAsync), Route.Put("catalog/deregister", DeregisterAsync)];

    private async Task<Reply> RegisterAsync(ConsulRequest request)
    {
        var body = await request.ReadFieldsAsync();
        var meta = RegistrationReader.ReadMeta(body, "NodeMeta");
        var node = new ConsulNode(
            ReadNode(body), body.FindText("Address") ?? throw ConsulException.BadRequest("Must provide address"),
            meta.Count > 0 ? meta : null);
        var draft = body.Has("Service") ? RegistrationReader.Read(body.Object("Service"), "Service", node.Address).OnNode(node) : null;

        // Without a service, the request changes the checks of one that exists.
        var given = CheckReader.List(body);
        if (draft is null && given is [])
        {
            await catalog.ConfirmAsync(request, await WriteAsync(request, node));
            return Reply.Of(true);
        }

        var id = draft?.Section.Id ?? given.Select(static check => check.FindText("ServiceID")).FirstOrDefault()
            ?? throw ConsulException.LeftOut("Checks of nodes are not supported. Give a Service, or a Check with a ServiceID.");
        if (given.Any(check => (check.FindText("ServiceID") ?? id) != id))
        {
            throw CheckReader.Invalid("all checks of a request must belong to the same service");
        }

        Check[] checks = [.. given.Select(check => CheckReader.ReadExternal(check, check.FindText("Name") ?? $"service:{id}", id))];
        var key = draft is not null
            ? catalog.Registrar.KeyOf(draft.Instance)
            : (await ListAsync(request, node.Name)).FirstOrDefault(one => one.Id == id)?.Stored.Key ?? throw CatalogCopy.UnknownService(id);
        var revision = await catalog.Registrar.ChangeAsync(
            request.Client, key,
            current => (draft?.WithChecks(current?.Section?.Checks ?? []) ?? RegistrationDraft.Find(current))?.WithChanged(checks),
            request.Aborted);
        await catalog.ConfirmAsync(request, Math.Max(revision, await IfAllowedAsync(WriteAsync(request, node))));
        return Reply.Of(true);
    }

    /// <summary>Writes the node itself, which gives it a name in DNS.</summary>
    private Task<long> WriteAsync(ConsulRequest request, ConsulNode node)
    {
        var draft = RegistrationDraft.Of(node);
        return HostAddress.Find(node.Address) is null
            ? Task.FromResult(0L)
            : catalog.Registrar.ChangeAsync(request.Client, catalog.Registrar.KeyOf(draft.Instance), _ => draft, request.Aborted);
    }

    /// <summary>Awaits a node update, and returns its revision; 0 if the user may only change services.</summary>
    private static async Task<long> IfAllowedAsync(Task<long> change)
    {
        try
        {
            return await change;
        }
        catch (RequestRefusedException refusal) when (refusal.Error == CoordinationError.PermissionDenied)
        {
            return 0;
        }
    }

    private async Task<Reply> DeregisterAsync(ConsulRequest request)
    {
        var body = await request.ReadFieldsAsync();
        var (service, check) = (body.FindText("ServiceID"), body.FindText("CheckID"));
        var revision = 0L;
        foreach (var one in await ListAsync(request, ReadNode(body)))
        {
            if (service is not null ? one.Id == service : check is null)
            {
                var deletion = Registrar.DeleteAsync(request.Client, one, onlyIfUnchanged: false, request.Aborted);
                revision = Math.Max(revision, await (one.IsOnlyNode ? IfAllowedAsync(deletion) : deletion));
            }
            else if (service is null && one.Checks.Any(other => other.Id == check))
            {
                revision = Math.Max(revision, await catalog.Registrar.ChangeAsync(
                    request.Client, one.Stored.Key, current => RegistrationDraft.Find(current)?.Without(check!), request.Aborted));
            }
        }

        await catalog.ConfirmAsync(request, revision);
        return Reply.Of(true);
    }

    private static string ReadNode(Fields body) =>
        RegistrationReader.CheckLength(body.FindText("Node") ?? throw ConsulException.BadRequest("Must provide node"), "Node");

    private async Task<IEnumerable<Registration>> ListAsync(ConsulRequest request, string node)
    {
        await request.CheckUserAsync();
        return (await catalog.Copy.ReadLatestAsync(request.Aborted)).GetRange(catalog.Copy.Range)
            .Where(one => one.IsOn(node) && (one.OwnNode is null || one.Instance.Lease == LeaseId.None));
    }
}
