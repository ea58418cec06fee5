namespace Coordination.Consul;

/// <summary>The field <c>consul</c> in the value of an instance: the parts of a registration that only Consul has.</summary>
/// <param name="Id">The id of the service, which can have a slash.</param>
/// <param name="Checks">The checks.</param>
/// <param name="Maintenance">The reason for maintenance; null without maintenance.</param>
/// <param name="Node">The node of a registration in the catalogue; null for one at an agent.</param>
/// <param name="TaggedAddresses">Further addresses.</param>
/// <param name="CheckMeta">The value of the Meta key <c>check</c>, which has another meaning in the registry.</param>
/// <param name="WarningWeight">The weight while a check has a warning; null for 1.</param>
/// <param name="EnableTagOverride">Returned as it was given.</param>
/// <param name="ImportedFrom">The datacenter that the instance was imported from; null if it was registered here.</param>
/// <param name="Machine">The machine that the id counts for; null for the whole cluster. See <see cref="Origin"/>.</param>
/// <param name="Agent">The node of the agent on that machine, or the node in Consul of an imported instance; null for none.</param>
/// <param name="NodeMaintenance">The reason for the maintenance of that machine; null without it.</param>
/// <param name="PassedInConsul">
/// The ids of the passing checks of the imported instance that this one has replaced, until they are registered. Nomad registers checks
/// after their service, and they would be critical until their first run.
/// </param>
internal sealed record ConsulSection(
    string Id, IReadOnlyList<Check> Checks, string? Maintenance = null, ConsulNode? Node = null,
    Dictionary<string, ConsulSection.TaggedAddress>? TaggedAddresses = null, string? CheckMeta = null, int? WarningWeight = null,
    bool EnableTagOverride = false, string? ImportedFrom = null, string? Machine = null, ConsulNode? Agent = null,
    string? NodeMaintenance = null, IReadOnlyList<string>? PassedInConsul = null)
{
    public const int ChecksMax = 32;

    /// <summary>Returns whether one instance can have all of these checks.</summary>
    public static bool CanHave(IReadOnlyList<Check> checks) =>
        checks.Count <= ChecksMax && checks.Count(static check => check.Probe is not null) <= CheckDefinition.ChecksMax;

    /// <summary>Reads the field from the value of an instance; null if it is missing or invalid.</summary>
    public static ConsulSection? Find(Value value) =>
        value.Bytes.Span.IndexOf("\"consul\""u8) >= 0
        && StoredJson.Find(value.Bytes.Span, ConsulJson.Default.Holder)?.Consul is { } section
        && section.Checks.All(static check => check is not null && (check.Probe ?? []).Keys.All(CheckDefinition.IsKey))
        && CanHave(section.Checks)
        && section.TaggedAddresses?.Values.All(static address => address is not null) != false
            ? section
            : null;

    internal sealed record Holder(ConsulSection? Consul = null);

    internal sealed record TaggedAddress(string Address, int Port = 0);
}
