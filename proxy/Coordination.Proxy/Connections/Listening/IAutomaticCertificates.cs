namespace Coordination.Proxy;

/// <summary>Provides certificates from an ACME authority to TLS listeners. Names are in ASCII. Thread-safe.</summary>
internal interface IAutomaticCertificates
{
    /// <summary>Returns the certificate of a host from memory; null if it has none.</summary>
    OwnCertificate? Find(string host);

    /// <summary>Returns the certificate that answers the pending TLS-ALPN-01 challenge of a host; null if none is pending.</summary>
    Task<OwnCertificate?> FindChallengeAsync(string host, CancellationToken cancellationToken);
}
