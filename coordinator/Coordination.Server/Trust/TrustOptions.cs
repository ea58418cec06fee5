namespace Coordination.Server.Trust;

/// <summary>The settings of a member that uses the built-in CA.</summary>
/// <param name="Join">The join token or the path of its file; null if a member without data creates the cluster.</param>
/// <param name="CertificateLifetime">The time for which the member's certificate is valid.</param>
internal sealed record TrustOptions(string? Join, TimeSpan CertificateLifetime)
{
    /// <summary>Leaves the token out.</summary>
    public override string ToString() => Join is null ? "init" : "join";
}
