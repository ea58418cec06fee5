using System.Text.Json;

namespace Coordination.Consul;

/// <summary>
/// An instance of the registry as Consul's clients see it. Immutable.
/// <para>
/// The instance has no lease, because an expired TTL must not delete it. Instead, each TTL check that is not critical has a timer: a key
/// below that of the instance, with a lease that heartbeats renew. A check without its timer has expired.
/// </para>
/// </summary>
internal sealed record Registration
{
    /// <summary>The weight in the registry for Consul's weight 1. Both are the defaults.</summary>
    public const int WeightFactor = 100;

    public Registration(KeyValue stored, ServiceInstance instance, IReadOnlyList<KeyValue> timers)
    {
        (Stored, Instance, Timers, Weight) = (stored, instance, timers, instance.Weight);
        OwnNode = ConsulNode.Find(instance);
        var section = ConsulSection.Find(stored.Value);
        HasExpiredCheck = section?.Checks.Any(IsExpired) ?? false;
        Section = section is null ? null : section with { Checks = [.. Update(section.Checks)] };
        Checks = [.. ListChecks()];
    }

    public KeyValue Stored { get; }

    public ServiceInstance Instance { get; }

    public IReadOnlyList<KeyValue> Timers { get; }

    /// <summary>Gets the registration through this API, with the current status of each check; null for other instances.</summary>
    public ConsulSection? Section { get; }

    /// <summary>Gets the checks that clients see.</summary>
    public IReadOnlyList<Check> Checks { get; init; }

    /// <summary>Gets a value that indicates whether a check has expired, and the value of the instance does not say so yet.</summary>
    public bool HasExpiredCheck { get; }

    /// <summary>Gets the node that this registry entry represents; null for an ordinary instance.</summary>
    public ConsulNode? OwnNode { get; }

    /// <summary>Gets a value that indicates whether this is a node without a service.</summary>
    public bool IsOnlyNode => OwnNode is not null && Instance.Service == ConsulNode.Others;

    /// <summary>Gets the registered weight, or the one that follows from a split.</summary>
    public int Weight { get; init; }

    /// <summary>Gets a value that indicates whether a split gives it traffic. That can be so while it drains.</summary>
    public bool HasShare { get; init; }

    /// <summary>Gets a value that indicates whether a split gives its version and tags no traffic.</summary>
    public bool IsOutsideSplit { get; init; }

    /// <summary>
    /// Gets the registry weight that Consul's clients see as 1: the greatest common divisor of 100 and the service's weights.
    /// </summary>
    public int WeightUnit { get; init; } = WeightFactor;

    public string Id => OwnNode is not null ? Instance.Service : Section?.Id ?? Instance.Id;

    /// <summary>Gets the machine that the id counts for; null for the whole cluster.</summary>
    public string? Machine => Section?.Machine;

    /// <summary>Gets the node. The default node is named after the address, because some clients connect to the node name.</summary>
    public ConsulNode Node => OwnNode ?? Section?.Node ?? Section?.Agent ?? new ConsulNode(Instance.Address, Instance.Address);

    /// <summary>Gets a value that indicates whether a program has registered this instance with an agent or with the cluster.</summary>
    public bool IsOfAgent => OwnNode is null && Section is null or { Node: null, ImportedFrom: null };

    public InstanceHealth Status => Checks.Select(static check => check.Status).DefaultIfEmpty(InstanceHealth.Passing).Max();

    /// <summary>Reads an instance; null if the key is none, or its value cannot be read.</summary>
    public static Registration? Find(Key prefix, KeyValue? stored, IEnumerable<KeyValue> timers)
    {
        try
        {
            return stored is not null && InstanceDocument.FindName(prefix, stored.Key) is var (service, id)
                ? new Registration(stored, InstanceDocument.Read(service, id, stored), [.. timers])
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public static KeyRange TimersOf(Key instance) => KeyRange.Prefix(instance.Append("/ttl/"));

    public static Key TimerOf(Key instance, string check) => instance.Append($"/ttl/{check}");

    /// <summary>Returns whether the instance is on a node. Earlier releases named each node of an agent after the address.</summary>
    public bool IsOn(string node) => Node.IsNamed(node) || (IsOfAgent && Instance.Address == node);

    public KeyValue? FindTimer(Check check)
    {
        var key = TimerOf(Stored.Key, check.Id);
        return Timers.FirstOrDefault(timer => timer.Key == key);
    }

    private bool IsExpired(Check check) => check is { TtlSeconds: > 0, Status: < InstanceHealth.Critical } && FindTimer(check) is null;

    /// <summary>Returns the checks with their current status. The results of probes are in the order of the checks.</summary>
    private IEnumerable<Check> Update(IReadOnlyList<Check> checks)
    {
        var probed = Instance.Metadata.ContainsKey(CheckDefinition.Key) ? checks.Count(static check => check.Probe is not null) : 0;
        Queue<ProbeResult> results = new(CheckResults.Split(Instance, probed));
        foreach (var check in checks)
        {
            var reason = check.LocalProbe is null ? "TTL expired" : "The agent that runs this check does not report";
            yield return IsExpired(check) ? check with { Status = InstanceHealth.Critical, Output = reason }
                : check.Probe is not null && results.TryDequeue(out var result)
                    ? check with { Status = result.Health ?? Instance.Health, Output = result.Text is "" ? null : result.Text }
                : check;
        }
    }

    private IEnumerable<Check> ListChecks()
    {
        foreach (var check in Section?.Checks ?? [])
        {
            yield return check;
        }

        if (Section?.NodeMaintenance is { } nodeReason)
        {
            yield return Check.OfNodeMaintenance(nodeReason);
        }
        else if (Section is null || (Section is { Checks: [], Maintenance: null } && Instance.Health != InstanceHealth.Passing))
        {
            yield return new Check($"service:{Id}", $"Service '{Instance.Service}' check", Instance.Health, Instance.Note);
        }

        if ((Section?.Maintenance ?? (Instance.IsDraining ? "The instance is draining." : null)) is { } reason)
        {
            yield return new Check(Check.MaintenancePrefix + Id, "Service Maintenance Mode", InstanceHealth.Critical, Notes: reason);
        }
    }
}
