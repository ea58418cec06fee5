namespace Coordination.Consul;

/// <summary>
/// Registers the node of this agent while the agent runs. It also copies the node data and the maintenance state into the machine's
/// instances, because DNS and proxies read only instances. Thread-safe.
/// </summary>
internal sealed class AgentNode(CatalogCopy catalog, ConsulOptions options)
{
    private const string ReasonDefault = "Maintenance mode is enabled for this node, but no reason was provided.";

    /// <summary>The time limit for deregistering the node at shutdown. If that fails, the lease expires later.</summary>
    private static readonly TimeSpan LeaveMax = TimeSpan.FromSeconds(1);

    /// <summary>The maintenance key. It has no lease, so that it survives a reboot.</summary>
    private readonly Key _maintenance =
        options.Registry.Prefix.Append($"{ConsulNode.Others}/{RegistrationReader.Escape(options.Machine)}/maintenance");

    private volatile ConsulNode? _node;

    public Route[] All => [Route.Put("agent/maintenance", SetMaintenanceAsync)];

    public string Name => options.NodeName;

    /// <summary>Gets the reason for the maintenance of the machine; null without it.</summary>
    public string? Maintenance => catalog.Copy.Current?.FindText(_maintenance);

    public bool IsNamed(string name) => name.Equals(Name, StringComparison.OrdinalIgnoreCase);

    public async Task<ConsulNode> GetAsync(CancellationToken cancellationToken) => _node ??= new ConsulNode(
        Name, await options.GetAddress(cancellationToken), options.NodeMeta.Count > 0 ? new(options.NodeMeta) : null);

    /// <summary>Keeps the node registered until it is cancelled.</summary>
    public async Task RunAsync(int port, CancellationToken cancellationToken)
    {
        // Several agents can run on one machine.
        var id = FormattableString.Invariant($"{RegistrationReader.Escape(Name)}:{port}");
        var instance = (await GetAsync(cancellationToken)).ToInstance(options.IsMember ? ConsulNode.Servers : ConsulNode.Others, id);
        var registration = await new ServiceRegistry(options.Client.Root, options.Registry.Prefix.ToString())
            .RegisterAsync(instance with { Port = port }, cancellationToken: cancellationToken);
        try
        {
            await UpdateServicesAsync(options.Client, cancellationToken);
            await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
        }
        finally
        {
            await registration.DisposeAsync().AsTask().WaitAsync(LeaveMax, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Updates the node data and the maintenance state in this machine's instances.</summary>
    public async Task UpdateServicesAsync(CoordinationClient client, CancellationToken cancellationToken)
    {
        var node = await GetAsync(cancellationToken);
        string? reason;
        var content = await catalog.Copy.ReadLatestAsync(cancellationToken);
        do
        {
            reason = content.FindText(_maintenance);
            foreach (var one in content.GetOnMachine(options.Machine).Where(one => Update(one) is not null))
            {
                await catalog.Registrar.ChangeAsync(client, one.Stored.Key, Update, cancellationToken);
            }

            content = await catalog.Copy.ReadLatestAsync(cancellationToken);
        }
        while (content.FindText(_maintenance) != reason);

        RegistrationDraft? Update(Registration? current)
        {
            if (RegistrationDraft.Find(current) is not { Section: var section } draft || section.Machine != options.Machine)
            {
                return null;
            }

            var agent = section.Agent is { } other && !other.IsNamed(Name) ? other : node;
            return agent.IsSame(section.Agent) && reason == section.NodeMaintenance
                ? null
                : draft with { Section = section with { Agent = agent, NodeMaintenance = reason } };
        }
    }

    private async Task<Reply> SetMaintenanceAsync(ConsulRequest request)
    {
        if (request.FindSwitch("enable") ?? throw ConsulException.BadRequest("Missing value for enable"))
        {
            var reason = request.Find("reason") is { Length: > 0 } text ? CheckReader.Shorten(text) : ReasonDefault;
            await request.Client.KeyValues.PutAsync(_maintenance, reason, cancellationToken: request.Aborted);
        }
        else
        {
            await request.Client.KeyValues.DeleteAsync(_maintenance, cancellationToken: request.Aborted);
        }

        await UpdateServicesAsync(request.Client, request.Aborted);
        return Reply.Empty;
    }
}
