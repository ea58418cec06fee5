namespace Coordination.Proxy;

/// <summary>The validated settings of automatic certificates; see docs/certificates.md. Immutable.</summary>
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
}
