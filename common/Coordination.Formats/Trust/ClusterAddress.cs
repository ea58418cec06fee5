using System.Globalization;

namespace Coordination.Formats;

/// <summary>The DNS name or virtual IP address that leads to any member of a cluster.</summary>
internal static class ClusterAddress
{
    public const string Form = "HOST or HOST:PORT, without a scheme or wildcard";

    /// <summary>Returns the URL for an address that an operator wrote; null if it is invalid.</summary>
    public static string? FindUrl(string address)
    {
        // This scheme has no default port, so an explicit 443 is kept.
        if (address.AsSpan().ContainsAny("/@?#") || !Uri.TryCreate($"tcp://{address}", UriKind.Absolute, out var url)
            || url is { Port: 0 } or { Host: "0.0.0.0" or "[::]" } or { HostNameType: UriHostNameType.Basic or UriHostNameType.Unknown })
        {
            return null;
        }

        try
        {
            // Every member puts the host into its certificate, which needs a valid IDN.
            var host = url.HostNameType == UriHostNameType.Dns
                ? new IdnMapping { UseStd3AsciiRules = true }.GetAscii(url.Host.TrimEnd('.'))
                : url.Host;
            return $"https://{host}:{(url.Port < 0 ? 2379 : url.Port)}";
        }
        catch (ArgumentException)
        {
            return null;
        }
    }
}
