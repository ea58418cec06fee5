namespace Coordination.Server.Kubernetes;

/// <summary>The settings of a member that finds its cluster through a Secret.</summary>
/// <param name="Secret">The namespace and the name of the Secret, with a slash in between.</param>
/// <param name="Service">The URL of the service that leads to the ready members.</param>
internal sealed record PodOptions(string Secret, Uri Service);
