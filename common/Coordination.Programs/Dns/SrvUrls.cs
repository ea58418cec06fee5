using System.Globalization;

namespace Coordination.Programs;

/// <summary>Finds the servers of a domain by DNS records of type SRV.</summary>
internal static class SrvUrls
{
    /// <summary>Returns the URLs in all records, and why services have none.</summary>
    /// <param name="lookup">The DNS client.</param>
    /// <param name="domain">The domain with the records.</param>
    /// <param name="suffix">The addition to the names of the services; null or empty for none.</param>
    /// <param name="services">The names of the services, with the scheme of their URLs.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    public static async Task<(IReadOnlyList<string> Urls, string Problems)> FindAsync(
        DnsLookup lookup, string domain, string? suffix, IEnumerable<(string Scheme, string Service)> services,
        CancellationToken cancellationToken)
    {
        var end = string.IsNullOrEmpty(suffix) ? string.Empty : $"-{suffix}";
        List<string> urls = [];
        List<string> problems = [];
        foreach (var (scheme, service) in services)
        {
            var name = $"{service}{end}._tcp.{domain}";
            try
            {
                urls.AddRange((await lookup.FindAsync(name, DnsRecordType.Service, cancellationToken))
                    .Select(record => string.Create(CultureInfo.InvariantCulture, $"{scheme}://{record.Host}:{record.Port}")));
            }
            catch (FormatException problem)
            {
                problems.Add($"lookup {name}: {problem.Message}");
            }
        }

        return (urls, string.Join("; ", problems));
    }
}
