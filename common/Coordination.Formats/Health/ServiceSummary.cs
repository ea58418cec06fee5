namespace Coordination.Formats;

/// <summary>The health of a service, from its registrations.</summary>
/// <param name="Name">The name of the service.</param>
/// <param name="Instances">The number of its instances.</param>
/// <param name="Unhealthy">The number of those that are critical, draining or unreadable.</param>
/// <param name="HasElection">Whether its instances elect a leader.</param>
/// <param name="Leader">The leader's id. It is empty if the service has no leader, or the leader is critical.</param>
internal sealed record ServiceSummary(string Name, long Instances, long Unhealthy, bool HasElection, string Leader)
{
    /// <summary>Gets the reason why calls of the service fail; null for none.</summary>
    public Problem? Problem => Instances > 0 && Unhealthy == Instances ? Formats.Problem.ServiceHasNoInstance
        : HasElection && Leader.Length == 0 ? Formats.Problem.ServiceHasNoLeader
        : null;
}
