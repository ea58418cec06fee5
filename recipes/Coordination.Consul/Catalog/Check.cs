namespace Coordination.Consul;

/// <summary>A check of an instance. With neither a TTL nor a probe, its status changes only when it is written again.</summary>
/// <param name="Id">The id.</param>
/// <param name="Name">The name.</param>
/// <param name="Status">The status.</param>
/// <param name="Output">The reason for the status.</param>
/// <param name="Notes">A text for people.</param>
/// <param name="TtlSeconds">The time without a heartbeat after which the check is critical; 0 for none.</param>
/// <param name="DeregisterSeconds">The critical time after which the instance is deregistered; 0 for never.</param>
/// <param name="Probe">The metadata with which the members check the instance; see docs/guides/health-checks.md.</param>
/// <param name="LocalProbe">
/// The definition of a check that the local agent runs. The agent reports results as heartbeats, so the check expires if the machine fails.
/// </param>
internal sealed record Check(
    string Id, string Name, InstanceHealth Status = InstanceHealth.Passing, string? Output = null, string? Notes = null,
    long TtlSeconds = 0, long DeregisterSeconds = 0, Dictionary<string, string>? Probe = null,
    Dictionary<string, string>? LocalProbe = null)
{
    public const string MaintenancePrefix = "_service_maintenance:";
    public const string NodeMaintenanceId = "_node_maintenance";

    public static Check OfNodeMaintenance(string reason) =>
        new(NodeMaintenanceId, "Node Maintenance Mode", InstanceHealth.Critical, Notes: reason);

    public static InstanceHealth ParseStatus(string text) => text switch
    {
        "passing" => InstanceHealth.Passing,
        "warning" => InstanceHealth.Warning,
        "critical" => InstanceHealth.Critical,
        _ => throw ConsulException.BadRequest("Invalid check status: use passing, warning or critical"),
    };
}
