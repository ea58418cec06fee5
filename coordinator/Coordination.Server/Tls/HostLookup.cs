using System.Net;
using System.Net.Sockets;

namespace Coordination.Server.Tls;

/// <summary>
/// Finds the addresses of a name, and all names of an address, of which the system's own lookup returns only the first one. Thread-safe.
/// </summary>
/// <param name="hostsFile">The file with the names that the machine knows itself (hosts(5)).</param>
/// <param name="resolve">The system's lookup of a name or an address.</param>
/// <param name="createDns">Creates the client for DNS.</param>
internal sealed class HostLookup(
    string hostsFile, Func<string, CancellationToken, Task<IPHostEntry>> resolve, Func<DnsLookup> createDns)
{
    /// <summary>Gets the lookup with the configuration of the system, which may change.</summary>
    public static HostLookup System { get; } =
        new(
            OperatingSystem.IsWindows() ? Path.Combine(Environment.SystemDirectory, "drivers", "etc", "hosts") : "/etc/hosts",
            new BlockingLookup<IPHostEntry>(Dns.GetHostEntry).FindAsync, static () => new DnsLookup(DnsConfiguration.ReadSystem()));

    /// <summary>Returns the addresses of a name; empty if it cannot be resolved.</summary>
    public async Task<IReadOnlyList<IPAddress>> FindAddressesAsync(string name, CancellationToken cancellationToken) =>
        (await TryResolveAsync(name, cancellationToken))?.AddressList ?? [];

    /// <summary>Returns the names in the hosts file, and the one that the system finds.</summary>
    public async Task<IReadOnlyList<string>> FindNamesAsync(IPAddress address, CancellationToken cancellationToken) =>
        await TryResolveAsync(address.ToString(), cancellationToken) is { } entry
            ? [.. ReadHosts(address), entry.HostName, .. entry.Aliases]
            : [.. ReadHosts(address)];

    /// <summary>Returns the names in all PTR records.</summary>
    public async Task<IReadOnlyList<string>> FindNamesInRecordsAsync(IPAddress address, CancellationToken cancellationToken)
    {
        try
        {
            var records = await createDns().FindAsync(NameOf(address), DnsRecordType.Pointer, cancellationToken);
            return [.. records.Select(static record => record.Host)];
        }
        catch (FormatException)
        {
            // There are no records, or no DNS server.
            return [];
        }
    }

    /// <summary>Returns the name of an address's records (RFC 1035, section 3.5, and RFC 3596, section 2.5).</summary>
    private static string NameOf(IPAddress address)
    {
        var bytes = address.GetAddressBytes().Reverse();
        return address.AddressFamily == AddressFamily.InterNetwork
            ? $"{string.Join('.', bytes)}.in-addr.arpa."
            : $"{string.Join('.', bytes.Select(static value => $"{value & 0xF:x}.{value >> 4:x}"))}.ip6.arpa.";
    }

    private async Task<IPHostEntry?> TryResolveAsync(string nameOrAddress, CancellationToken cancellationToken)
    {
        try
        {
            return await resolve(nameOrAddress, cancellationToken);
        }
        catch (SocketException)
        {
            return null;
        }
    }

    private IEnumerable<string> ReadHosts(IPAddress address) => !File.Exists(hostsFile)
        ? []
        : File.ReadLines(hostsFile)
            .Select(static line => line.Split('#')[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words.Length > 1 && IPAddress.TryParse(words[0], out var found) && found.Equals(address))
            .SelectMany(static words => words.Skip(1));
}
