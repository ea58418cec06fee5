namespace Coordination.Proxy;

/// <summary>The validated settings of automatic certificates; see docs/operations/certificates.md. Immutable.</summary>
/// <param name="Authority">The URL of the authority's ACME directory.</param>
/// <param name="Hosts">The allowed hosts in lower-case ASCII. An entry such as <c>*.example.org</c> allows the hosts of routes.</param>
/// <param name="Challenges">The allowed types of challenges, the preferred one first.</param>
internal sealed record CertificateSettings(string Authority, IReadOnlyList<string> Hosts, IReadOnlyList<string> Challenges)
{
    public const string Http = "http-01";
    public const string TlsAlpn = "tls-alpn-01";
    public const int HostsMax = 1_000;

    public bool AcceptsTerms { get; init; }

    public string? Email { get; init; }

    public string? Profile { get; init; }

    public ExternalAccount? ExternalAccount { get; init; }

    /// <summary>Reports the wildcard routes that a pattern seems to cover. A pattern only allows the exact hosts of routes.</summary>
    public IEnumerable<Refusal> FindRefusals(IEnumerable<RouteDeclaration> routes) =>
        from route in routes
        from host in route.Hosts
        where host.StartsWith('*') && Hosts.Contains(CertificateReader.FindName(host.Split(':')[0]) ?? host)
        select new Refusal(
            $"the certificate for {host}", route.Source,
            "wildcard certificates cannot be ordered. List the exact hosts in the route or in 'certificates', or use --tls-cert.");
}
