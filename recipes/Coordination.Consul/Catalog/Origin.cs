using System.Net;

namespace Coordination.Consul;

/// <summary>
/// Where a request comes from, which decides what its ids mean. For callers on the machine of the agent, an id counts for that machine, as
/// in Consul. Callers on other machines can reach any agent, so they share their ids.
/// </summary>
/// <param name="Machine">The name of the agent's machine if the caller is on it; otherwise null.</param>
/// <param name="Address">The address of the caller; null for a loopback address.</param>
/// <param name="Node">The name of the agent's node if the caller is on its machine; otherwise null.</param>
internal readonly record struct Origin(string? Machine, string? Address, string? Node)
{
    public static Origin Of(HttpContext http, ConsulOptions agent)
    {
        var remote = http.Connection.RemoteIpAddress ?? IPAddress.Loopback;
        var address = remote.IsIPv4MappedToIPv6 ? remote.MapToIPv4() : remote;
        var isLoopback = IPAddress.IsLoopback(address);

        // A reverse proxy in front of the agent has callers from everywhere.
        var isLocal = (isLoopback || remote.Equals(http.Connection.LocalIpAddress)) && !http.Request.Headers.ContainsKey("X-Forwarded-For");
        return new Origin(isLocal ? agent.Machine : null, isLoopback ? null : address.ToString(), isLocal ? agent.NodeName : null);
    }

    /// <summary>Returns whether the caller can address an instance by its id.</summary>
    public bool CanSee(Registration registration) => registration.Section?.ImportedFrom is not null
        ? IsOnNodeOf(registration) || (Machine is null && WasUnique(registration))
        : Machine is null || registration.Machine is null || registration.Machine == Machine;

    /// <summary>Returns whether a registration by the caller replaces an instance with the same id.</summary>
    public bool Replaces(Registration old, ServiceInstance instance) =>
        (old.Instance.Address, old.Instance.Port) == (instance.Address, instance.Port) || old.Section switch
        {
            null => true,
            { ImportedFrom: null } => old.Machine == Machine,

            // The default id is the name of the service, which another machine can register, too.
            _ => CanSee(old) || old.Instance.Address == instance.Address || (WasUnique(old) && old.Id != old.Instance.Service),
        };

    /// <summary>Returns whether the caller is on the node of an instance.</summary>
    public bool IsOnNodeOf(Registration registration) =>
        registration.Node is var node && (node.IsNamed(Node) || node.IsNamed(Machine) || node.Address == Address);

    /// <summary>Selects the caller's instance from instances with the same id. Returns null without a unique match.</summary>
    public Registration? Choose(IEnumerable<Registration> sameId)
    {
        var (visible, address) = (sameId.Where(CanSee).ToList(), Address);
        return visible.Find(one => one.Machine is not null && one.Instance.Address == address)
            ?? visible.Where(static one => one.Machine is null).MinBy(static one => one.Section is null)
            ?? (visible is [var only] ? only : null);
    }

    /// <summary>Returns whether the id of an imported instance was unique in Consul.</summary>
    private static bool WasUnique(Registration imported) => imported.Instance.Id == RegistrationReader.Escape(imported.Id);
}
