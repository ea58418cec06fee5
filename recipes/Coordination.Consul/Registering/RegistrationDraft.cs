using System.Text.Json;

namespace Coordination.Consul;

/// <summary>A registration that is about to be written.</summary>
internal sealed record RegistrationDraft(ServiceInstance Instance, ConsulSection Section)
{
    /// <summary>Gets the ids of the TTL checks whose time begins again.</summary>
    public IReadOnlyList<string> Restarted { get; init; } = [];

    /// <summary>Returns a draft with the current state; null if the instance was not registered through this API.</summary>
    public static RegistrationDraft? Find(Registration? current) => current?.Section is { } section ? new(current.Instance, section) : null;

    /// <summary>Returns the draft of a node that has no agent here.</summary>
    public static RegistrationDraft Of(ConsulNode node, string? importedFrom = null) => new(
        node.ToInstance(ConsulNode.Others, RegistrationReader.Escape(node.Name)),
        new ConsulSection(node.Name, [], ImportedFrom: importedFrom));

    public RegistrationDraft WithChecks(IEnumerable<Check> checks) => this with { Section = Section with { Checks = [.. checks] } };

    /// <summary>Adds checks, and replaces those with the same ids.</summary>
    public RegistrationDraft WithChanged(params Check[] checks)
    {
        var all = checks.UnionBy(Section.Checks, static check => check.Id).OrderBy(static check => check.Id, StringComparer.Ordinal);
        return WithChecks(all) with { Restarted = [.. checks.Select(static check => check.Id)] };
    }

    public RegistrationDraft Without(string check) => WithChecks(Section.Checks.Where(other => other.Id != check));

    /// <summary>Returns the draft for a node of the catalogue. Several nodes can have a service with the same id.</summary>
    public RegistrationDraft OnNode(ConsulNode node) =>
        WithKeyOf(node.Name) with { Section = Section with { Node = node } };

    /// <summary>Returns the draft with a key that no other machine uses.</summary>
    public RegistrationDraft WithKeyOf(string machine) =>
        this with { Instance = Instance with { Id = $"{Instance.Id}@{RegistrationReader.Escape(machine)}" } };

    /// <summary>
    /// Returns the value in the registry, whose status DNS, proxies and other clients follow. The members overwrite that status with the
    /// results of probes. Therefore, the probes are left out while maintenance or another check makes the instance critical.
    /// </summary>
    /// <exception cref="ConsulException">There are too many checks.</exception>
    public Value ToValue()
    {
        if (!ConsulSection.CanHave(Section.Checks))
        {
            throw CheckReader.Invalid(
                $"a service can have {ConsulSection.ChecksMax} checks, and {CheckDefinition.ChecksMax} of them can be HTTP, TCP or gRPC");
        }

        var worst = (Section.Maintenance ?? Section.NodeMaintenance) is { } reason
            ? new Check("", "", InstanceHealth.Critical, $"maintenance: {reason}")
            : Section.Checks.Where(static check => check.Probe is null).MaxBy(static check => check.Status);
        Check[] probed = worst?.Status == InstanceHealth.Critical ? [] : [.. Section.Checks.Where(static check => check.Probe is not null)];
        var result = probed.Length > 0
            ? CheckResults.Join([.. probed.Select(static check => new ProbeResult(check.Status, check.Output ?? ""))])
            : default;
        var instance = Instance with
        {
            Health = result.Health ?? worst?.Status ?? InstanceHealth.Passing,
            Note = probed.Length == 0 ? worst?.Output : result.Text is "" ? null : result.Text,
            Metadata = Instance.Metadata.Where(static pair => !CheckDefinition.IsKey(pair.Key))
                .Concat(probed.SelectMany(static (check, place) =>
                    check.Probe!.Select(pair => KeyValuePair.Create(CheckDefinition.KeyOf(pair.Key, place + 1), pair.Value))))
                .ToDictionary(static pair => pair.Key, static pair => pair.Value),
        };
        return InstanceDocument.Write(
            instance, JsonSerializer.SerializeToUtf8Bytes(new ConsulSection.Holder(Section), ConsulJson.Default.Holder));
    }
}
