namespace Coordination.Recipes;

/// <summary>Registrations of one service that have appeared at one address.</summary>
/// <param name="Service">The service.</param>
/// <param name="Address">The address, as it was registered.</param>
/// <param name="Instances">The registrations.</param>
/// <param name="IsNew">False for a first read, which does not show who came last.</param>
internal sealed record AddressClaim(string Service, HostPort Address, List<ServiceInstance> Instances, bool IsNew);
