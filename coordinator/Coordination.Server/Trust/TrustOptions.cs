using Coordination.Server.Kubernetes;

namespace Coordination.Server.Trust;

/// <summary>The settings of a member that uses the built-in CA.</summary>
/// <param name="Join">The join token or the path of its file; null without <c>--join</c>.</param>
/// <param name="CertificateLifetime">The time for which the member's certificate is valid.</param>
/// <param name="Pod">The Secret that decides between creating and joining; null if the flags decide.</param>
internal sealed record TrustOptions(string? Join, TimeSpan CertificateLifetime, PodOptions? Pod)
{
    /// <summary>Gets the hosts of the certificate beyond those of the member's URLs.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>Gets the URL of <c>--cluster-address</c>. It applies only when the cluster is created or restored.</summary>
    public string? ClusterUrl { get; init; }

    /// <summary>Leaves the token out.</summary>
    public override string ToString() => Pod?.Secret ?? (Join is null ? "init" : "join");
}
