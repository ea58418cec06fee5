namespace Coordination.Proxy;

/// <summary>The split that a rollout sets for a service. It is also part of the state file.</summary>
/// <param name="Service">The service.</param>
/// <param name="From">The old version.</param>
/// <param name="To">The new version.</param>
/// <param name="Percent">The percentage of the requests for the new version.</param>
internal sealed record RolloutSplit(string Service, string From, string To, int Percent)
{
    public ServicePolicy ApplyTo(ServicePolicy policy) => policy with
    {
        Split = [new SplitShare(To, null, Percent), new SplitShare(From, null, 100 - Percent)],
        RolledBack = Percent == 0 ? To : null,
    };
}
