namespace Coordination.Consul;

/// <summary>
/// The routes with which services register at an agent, and report their health. The state is in the store, so each call can go to
/// another agent. Thread-safe.
/// </summary>
internal sealed class RegisterRoutes(CatalogCopy catalog, AgentNode agent, ConsulOptions options)
{
    private const string ReasonDefault = "Maintenance mode is enabled for this service, but no reason was provided.";

    /// <summary>The wait for a batch must be a tiny part of the TTL.</summary>
    private const int BatchedTtlSecondsMin = 10;

    private readonly HeartbeatBatches _batches = new(TimeProvider.System);

    public Route[] All =>
    [
        Route.Put("agent/service/register", RegisterAsync), Route.PutOrOldGet("agent/service/deregister/", DeregisterAsync),
        Route.Put("agent/service/maintenance/", SetMaintenanceAsync), Route.Put("agent/check/register", RegisterCheckAsync),
        Route.PutOrOldGet("agent/check/deregister/", DeregisterCheckAsync), Route.Put("agent/check/update/", UpdateAsync).AsRenewal(),
        Route.PutOrOldGet("agent/check/pass/", request => ReportAsync(request, InstanceHealth.Passing, request.Find("note"))).AsRenewal(),
        Route.PutOrOldGet("agent/check/warn/", request => ReportAsync(request, InstanceHealth.Warning, request.Find("note"))).AsRenewal(),
        Route.PutOrOldGet("agent/check/fail/", request => ReportAsync(request, InstanceHealth.Critical, request.Find("note"))).AsRenewal(),
    ];

    private async Task<Reply> RegisterAsync(ConsulRequest request)
    {
        var body = await request.ReadFieldsAsync();
        var origin = request.Origin;
        var draft = RegistrationReader.Read(
            body, "Name", body.FindText("Address") ?? origin.Address ?? await options.GetAddress(request.Aborted));
        var (id, name, given) = (draft.Section.Id, $"Service '{draft.Instance.Service}' check", CheckReader.List(body));
        Check[] checks =
        [
            .. given.Select((check, i) => CheckReader.Read(
                check, given.Length == 1 ? $"service:{id}" : $"service:{id}:{i + 1}", name, IsLocal(origin.Machine))),
        ];
        var replacesChecks = request.FindSwitch("replace-existing-checks") ?? false;
        var earlier = (catalog.Copy.Current ?? await catalog.Copy.ReadLatestAsync(request.Aborted)).FindReplaced(draft, origin);
        var key = earlier?.Instance.Service == draft.Instance.Service ? earlier.Stored.Key : catalog.Registrar.KeyOf(draft.Instance);
        var isTaken = false;
        var (node, maintenance) = origin.Machine is null ? default : (await agent.GetAsync(request.Aborted), agent.Maintenance);
        var revision = await catalog.Registrar.ChangeAsync(
            request.Client, key,
            current => (isTaken = current is not null && !origin.Replaces(current, draft.Instance)) ? null : Merge(current),
            request.Aborted);
        if (isTaken)
        {
            // Another machine has a service with the same name and id.
            key = catalog.Registrar.KeyOf(draft.WithKeyOf(origin.Machine ?? draft.Instance.Address).Instance);
            revision = await catalog.Registrar.ChangeAsync(request.Client, key, Merge, request.Aborted);
        }

        if (earlier is not null && earlier.Stored.Key != key)
        {
            // The id had another name before.
            revision = Math.Max(revision, await Registrar.DeleteAsync(request.Client, earlier, onlyIfUnchanged: false, request.Aborted));
        }

        var reply = await catalog.ConfirmAsync(request, revision);
        if (node is not null && agent.Maintenance != maintenance)
        {
            // The maintenance state changed during this registration. Apply the new state to the service.
            await agent.UpdateServicesAsync(options.Client, request.Aborted);
        }

        return reply;

        RegistrationDraft Merge(Registration? current)
        {
            var before = current?.Section ?? new ConsulSection(id, []);
            var kept = replacesChecks || before.ImportedFrom is not null ? [] : before.Checks;
            var section = draft.Section with
            {
                Checks = kept,
                Maintenance = before.Maintenance,
                Machine = origin.Machine ?? before.Machine,
                Agent = node ?? (before.Machine is null ? null : before.Agent),
                NodeMaintenance = node is null ? before.NodeMaintenance : maintenance,
                PassedInConsul = before.ImportedFrom is null
                    ? before.PassedInConsul
                    : [.. from check in before.Checks where check.Status == InstanceHealth.Passing select check.Id],
            };
            return Add(draft with { Section = section }, before, checks);
        }
    }

    private bool IsLocal(string? machine) => options.ChecksLoopback && machine == options.Machine;

    /// <summary>Adds checks, which keep an earlier status.</summary>
    private static RegistrationDraft Add(RegistrationDraft draft, ConsulSection before, Check[] checks)
    {
        var passed = draft.Section.PassedInConsul ?? [];
        string[] awaited = [.. passed.Except(checks.Select(static check => check.Id))];
        var section = draft.Section with { PassedInConsul = awaited.Length > 0 ? awaited : null };
        return (draft with { Section = section }).WithChanged([.. checks.Select(KeepStatus)]);

        Check KeepStatus(Check check) =>
            before.Checks.FirstOrDefault(old => old.Id == check.Id) is { } known
                ? check with { Status = known.Status, Output = known.Output }
                : passed.Contains(check.Id) ? check with { Status = InstanceHealth.Passing, Output = null } : check;
    }

    private async Task<Reply> DeregisterAsync(ConsulRequest request)
    {
        var known = await catalog.GetServiceAsync(request, request.RequireName("service ID"));
        var revision = await Registrar.DeleteAsync(request.Client, known, onlyIfUnchanged: false, request.Aborted);
        return revision > 0 ? await catalog.ConfirmAsync(request, revision) : throw CatalogCopy.UnknownService(request.Name);
    }

    private async Task<Reply> SetMaintenanceAsync(ConsulRequest request)
    {
        var isEnabled = request.FindSwitch("enable") ?? throw ConsulException.BadRequest("Missing value for enable");
        var known = await catalog.GetServiceAsync(request, request.RequireName("service ID"));
        if (known.Section is null)
        {
            // The program of the instance owns its status.
            var changed = await new ServiceRegistry(request.Client.Root, options.Registry.Prefix.ToString()).UpdateAsync(
                known.Instance.Service, known.Instance.Id, instance => instance with { IsDraining = isEnabled }, request.Aborted);
            return await catalog.ConfirmAsync(request, changed?.Revision ?? throw CatalogCopy.UnknownService(request.Name));
        }

        var reason = !isEnabled ? null : request.Find("reason") is { Length: > 0 } text ? CheckReader.Shorten(text) : ReasonDefault;
        return await ChangeAsync(request, known, draft => new RegistrationDraft(
            draft.Instance with { IsDraining = isEnabled && draft.Instance.IsDraining }, draft.Section with { Maintenance = reason }));
    }

    private async Task<Reply> RegisterCheckAsync(ConsulRequest request)
    {
        var body = await request.ReadFieldsAsync();
        var name = body.FindText("Name") ?? throw ConsulException.BadRequest("Missing check name");
        var service = body.FindText("ServiceID")
            ?? throw ConsulException.LeftOut("Checks of nodes are not supported. Give the ServiceID of the service that it concerns.");
        var known = await catalog.GetServiceAsync(request, service);
        var check = CheckReader.Read(body, body.FindText("ID") ?? name, name, IsLocal(request.Origin.Machine) && IsLocal(known.Machine));
        return known.Section is null
            ? throw CheckReader.Invalid("the service was not registered through Consul's API, and reports its health itself")
            : await ChangeAsync(request, known, draft => Add(draft, draft.Section, [check]));
    }

    private async Task<Reply> DeregisterCheckAsync(ConsulRequest request) => await ChangeAsync(
        request, await catalog.GetByCheckAsync(request, request.RequireName("check ID")), draft => draft.Without(request.Name));

    private async Task<Reply> UpdateAsync(ConsulRequest request)
    {
        var body = await request.ReadFieldsAsync();
        return await ReportAsync(request, Check.ParseStatus(body.Text("Status")), body.FindText("Output"));
    }

    /// <summary>Handles a heartbeat. With the same status as before, it only renews a lease, and its output is not stored.</summary>
    private async Task<Reply> ReportAsync(ConsulRequest request, InstanceHealth status, string? output)
    {
        var id = request.RequireName("check ID");
        var known = await catalog.GetByCheckAsync(request, id);
        if (known.Checks.Any(check => check.Id == id && check.LocalProbe is not null))
        {
            throw CatalogCopy.UnknownCheck(id);
        }

        return await TimedChecks.TryRenewAsync(known, id, status, RenewAsync)
            ? Reply.Empty
            : await catalog.ConfirmAsync(request, await catalog.Registrar.ChangeAsync(
                request.Client, known.Stored.Key, current => TimedChecks.SetStatus(current, id, status, output), request.Aborted));

        Task RenewAsync(Check check, LeaseId lease)
        {
            Func<Task> renew = () => request.Client.Leases.RenewAsync(lease, request.Aborted);
            return check.TtlSeconds < BatchedTtlSecondsMin ? renew() : _batches.RunAsync(request.Http, renew);
        }
    }

    private async Task<Reply> ChangeAsync(ConsulRequest request, Registration known, Func<RegistrationDraft, RegistrationDraft> change) =>
        await catalog.ConfirmAsync(request, await catalog.Registrar.ChangeAsync(
            request.Client, known.Stored.Key,
            current => change(RegistrationDraft.Find(current) ?? throw CatalogCopy.UnknownService(known.Id)), request.Aborted));
}
