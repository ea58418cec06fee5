namespace Coordination.Proxy;

/// <summary>The object <c>certificates</c> of the configuration document, before validation.</summary>
internal sealed record CertificatesEntry
{
    public string? Authority { get; init; }

    public IReadOnlyList<string>? Hosts { get; init; }

    public bool? AcceptTerms { get; init; }

    public string? Email { get; init; }

    public IReadOnlyList<string>? Challenges { get; init; }

    public string? Profile { get; init; }

    public ExternalAccount? ExternalAccount { get; init; }
}

/// <summary>The credentials that some authorities require for a new account (RFC 8555, section 7.3.4).</summary>
/// <param name="Id">The key identifier.</param>
/// <param name="Key">The MAC key in base64url, which may be encrypted.</param>
internal sealed record ExternalAccount(string? Id, string? Key);
