namespace Coordination.Consul;

/// <summary>
/// Copies the catalogue of a running Consul. The copies keep the status that they had, because Consul's API does not show how agents check
/// them. Another run updates them, and removes those that Consul no longer has. It never changes an instance that has registered here.
/// </summary>
/// <param name="source">The Consul agent.</param>
/// <param name="client">The client of the new cluster.</param>
/// <param name="report">Gets the progress, and the omitted entries.</param>
internal sealed class ServiceImport(ConsulSource source, CoordinationClient client, Action<string> report)
{
    private const string Prefix = ServiceRegistry.PrefixDefault;

    private readonly Registrar _registrar = new(Prefix);
    private readonly HashSet<Key> _found = [];
    private int _imported;
    private int _leftOut;

    /// <summary>Copies services.</summary>
    /// <param name="only">The names of the services; none for all.</param>
    /// <param name="cancellationToken">Cancels the import.</param>
    public async Task RunAsync(IReadOnlyList<string> only, CancellationToken cancellationToken)
    {
        var datacenter = (await source.GetAsync("catalog/datacenters", cancellationToken)).Items("datacenters") is [var first, ..]
            ? first.AsText()
            : DiscoveryHostOptions.ConsulDatacenterDefault;
        string[] names =
        [
            .. only.Count > 0
                ? only
                : (await source.GetAsync("catalog/services", cancellationToken)).Pairs().Select(static pair => pair.Name),
        ];
        foreach (var (number, name) in names.Index())
        {
            var entries = (await source.GetAsync($"health/service/{Uri.EscapeDataString(name)}", cancellationToken)).Items("instances");
            report($"Service {number + 1} of {names.Length}: {name}, instances: {entries.Length}");
            var own = await ListOwnAsync(name, datacenter, cancellationToken);
            var byId = entries.ToLookup(static entry => entry.Object("Service").Text("ID"));
            foreach (var (id, entry) in byId.SelectMany(static same => same, static (same, entry) => (same.Key, entry)))
            {
                if (await CopyAsync(entry, datacenter, own[id], isIdUnique: byId[id].Count() == 1, cancellationToken) is { } reason)
                {
                    _leftOut++;
                    report($"Left out the instance {id} of {name}: {reason}");
                }
            }
        }

        if (only.Count == 0)
        {
            await CopyNodesAsync(datacenter, cancellationToken);
        }

        var removed = source.IsFiltered ? 0 : await RemoveOthersAsync(datacenter, only, cancellationToken);
        report($"Instances: {_imported} imported, {_leftOut} left out, {removed} removed.");
    }

    /// <summary>Returns the instances of a service that have registered here, by their ids.</summary>
    private async Task<ILookup<string, Registration>> ListOwnAsync(string service, string datacenter, CancellationToken cancellationToken)
    {
        var read = await client.KeyValues.GetRangeAsync(KeyRange.Prefix($"{Prefix}{service}/"), cancellationToken: cancellationToken);
        return read.KeyValues.Select(static stored => Registration.Find(Prefix, stored, [])).OfType<Registration>()
            .Where(one => one.Section?.ImportedFrom != datacenter).ToLookup(static one => one.Id);
    }

    /// <summary>Returns why an instance was left out; null if it was copied.</summary>
    private async Task<string?> CopyAsync(
        Fields entry, string datacenter, IEnumerable<Registration> sameId, bool isIdUnique, CancellationToken cancellationToken)
    {
        try
        {
            var (draft, node) = (Read(entry, datacenter), ReadNode(entry.Object("Node")));
            var hasMoved = sameId.Any(own => own.Node.IsNamed(node.Name) || node.IsNamed(own.Machine)
                || own.Instance.Address == draft.Instance.Address || (isIdUnique && own is { Machine: null, IsOfAgent: true }));
            if (hasMoved || !await TryWriteAsync(isIdUnique && !sameId.Any() ? draft : draft.WithKeyOf(node.Name), cancellationToken))
            {
                return "It is registered here already.";
            }

            _imported++;
            return null;
        }
        catch (ConsulException invalid)
        {
            return invalid.Message;
        }
    }

    /// <summary>Copies the nodes whose agents have not moved, so that their names stay in DNS.</summary>
    private async Task CopyNodesAsync(string datacenter, CancellationToken cancellationToken)
    {
        var own = (await ListOwnAsync(ConsulNode.Servers, datacenter, cancellationToken))
            .Concat(await ListOwnAsync(ConsulNode.Others, datacenter, cancellationToken))
            .SelectMany(static same => same, static (_, one) => one.Node.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var copied = 0;
        foreach (var node in (await source.GetAsync("catalog/nodes", cancellationToken)).Items("nodes").Select(ReadNode))
        {
            if (!own.Contains(node.Name) && HostAddress.Find(node.Address) is not null)
            {
                copied += await TryWriteAsync(RegistrationDraft.Of(node, datacenter), cancellationToken) ? 1 : 0;
            }
        }

        report($"Nodes: {copied} imported.");
    }

    /// <summary>Writes an imported instance. Returns false if a directly registered instance already has the key.</summary>
    private async Task<bool> TryWriteAsync(RegistrationDraft draft, CancellationToken cancellationToken)
    {
        var (key, isFree) = (_registrar.KeyOf(draft.Instance), false);
        _found.Add(key);
        await _registrar.ChangeAsync(
            client, key,
            current => (isFree = current is null || current.Section?.ImportedFrom == draft.Section.ImportedFrom) ? draft : null,
            cancellationToken);
        return isFree;
    }

    private static RegistrationDraft Read(Fields entry, string datacenter)
    {
        var (node, service) = (ReadNode(entry.Object("Node")), entry.Object("Service"));
        if (service.Text("Service") == ConsulNode.Servers)
        {
            throw ConsulException.LeftOut("It is a server of Consul.");
        }

        var (instance, section) = RegistrationReader.Read(service, "Service", node.Address);
        return new RegistrationDraft(instance, section with { ImportedFrom = datacenter, Agent = node }).WithChecks(
            entry.Objects("Checks").Select(static check => new Check(
                check.Text("CheckID"), check.Text("Name"), Check.ParseStatus(check.Text("Status")), Notes: check.FindText("Notes"))));
    }

    private static ConsulNode ReadNode(Fields node) => new(node.Text("Node"), node.Text("Address"), node.Map("Meta"));

    private async Task<int> RemoveOthersAsync(string datacenter, IReadOnlyList<string> only, CancellationToken cancellationToken)
    {
        var removed = 0;
        await foreach (var page in client.KeyValues.GetPagesAsync(KeyRange.Prefix(Prefix), cancellationToken: cancellationToken))
        {
            foreach (var stored in page.KeyValues.Where(key => !_found.Contains(key.Key)))
            {
                if (Registration.Find(Prefix, stored, []) is { } old && old.Section?.ImportedFrom == datacenter
                    && (only.Count == 0 || only.Contains(old.Instance.Service)))
                {
                    var revision = await Registrar.DeleteAsync(client, old, onlyIfUnchanged: true, cancellationToken);
                    removed += revision > 0 && !old.IsOnlyNode ? 1 : 0;
                }
            }
        }

        return removed;
    }
}
