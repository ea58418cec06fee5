using System.Net;
using System.Net.Sockets;

namespace Coordination.Proxy;

/// <summary>Derives the URL of an instance from its registration.</summary>
internal static class InstanceAddress
{
    /// <summary>Returns the URL; null, with the error, if a setting is invalid. The copy of the registry has checked the rest.</summary>
    public static string? Find(ServiceInstance instance, out string? error)
    {
        var scheme = InstanceSettings.GetScheme(instance);
        if (scheme != Uri.UriSchemeHttp && scheme != Uri.UriSchemeHttps)
        {
            error = $"{MetadataKeys.Scheme} '{scheme}' is neither 'http' nor 'https'.";
            return null;
        }

        if (InstanceSettings.FindPathBase(instance) is null)
        {
            error = $"{MetadataKeys.PathBase} is not a path such as '/shop/api', with letters, digits and '-._~'.";
            return null;
        }

        var isV6 = IPAddress.TryParse(instance.Address, out var parsed) && parsed.AddressFamily == AddressFamily.InterNetworkV6;
        var host = isV6 ? $"[{parsed}]" : instance.Address;
        error = null;
        return instance.Port == 0 ? $"{scheme}://{host}/" : $"{scheme}://{host}:{instance.Port}/";
    }

    /// <summary>Returns the URL of a named port, or of the main port for null; null if there is none.</summary>
    public static string? FindAt(ServiceInstance instance, string? port) =>
        (port is null ? instance : NamedPorts.FindAt(instance, port)) is { } found ? Find(found, out _) : null;
}
