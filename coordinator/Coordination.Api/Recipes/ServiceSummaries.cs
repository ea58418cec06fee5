using Coordination.Formats;
using Coordination.Recipes;

namespace Coordination.Api.Recipes;

/// <summary>Sums up the health of services, for their list and for the metrics of members.</summary>
internal static class ServiceSummaries
{
    /// <summary>Returns the services by name. It keeps no instances, so they can come from a scan of any size.</summary>
    /// <param name="registrations">Each registration with its service. The instance is null if it cannot be read.</param>
    public static IEnumerable<ServiceSummary> Of(IEnumerable<(string Service, ServiceInstance? Instance)> registrations) => registrations
        .AggregateBy(
            static one => one.Service, static name => (Summary: new ServiceSummary(name, 0, 0, false, ""), Token: (FencingToken?)null),
            static (sum, one) => Add(sum.Summary, sum.Token, one.Instance), StringComparer.Ordinal)
        .Select(static service => service.Value.Summary).OrderBy(static service => service.Name, StringComparer.Ordinal);

    private static (ServiceSummary, FencingToken?) Add(ServiceSummary sum, FencingToken? greatestToken, ServiceInstance? instance)
    {
        sum = sum with
        {
            Instances = sum.Instances + 1,
            Unhealthy = sum.Unhealthy + (instance is not null && InstanceFilter.Usable.Matches(instance) ? 0 : 1),
            HasElection = sum.HasElection || (instance is not null && ServiceLeader.HasElection([instance])),
        };
        return instance?.LeaderToken is { } token && (greatestToken is not { } greatest || token.CompareTo(greatest) > 0)
            ? (sum with { Leader = instance.Health == InstanceHealth.Critical ? "" : instance.Id }, token)
            : (sum, greatestToken);
    }
}
