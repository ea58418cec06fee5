using System.Globalization;
using System.Net.Sockets;

namespace Coordination.Discovery;

/// <summary>An instance with the address that lists contain.</summary>
/// <param name="Instance">The instance.</param>
/// <param name="Target"><c>HOST:PORT</c>, or <c>HOST</c> for an instance without a port.</param>
internal sealed record ListedInstance(ServiceInstance Instance, string Target)
{
    /// <summary>Gets the role of the instance; <see cref="InstanceRole.Any"/> if its service has no election.</summary>
    public InstanceRole Role { get; init; }

    public static ListedInstance Of(ServiceInstance instance)
    {
        var host = AddressNames.FindAddress(instance.Address) switch
        {
            { AddressFamily: AddressFamily.InterNetworkV6 } address => $"[{address}]",
            { } address => address.ToString(),
            null => instance.Address,
        };
        return new(instance, instance.Port == 0 ? host : string.Create(CultureInfo.InvariantCulture, $"{host}:{instance.Port}"));
    }
}
