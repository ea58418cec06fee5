namespace Coordination.Proxy;

/// <summary>Connections in the <c>/admin</c> report.</summary>
/// <param name="Tcp">The ports for TCP forwarding.</param>
/// <param name="Store">The members of the store's cluster, if connections are forwarded to them.</param>
/// <param name="Certificates">The certificates of the proxy's own ports.</param>
internal sealed record AdminConnections(
    IReadOnlyList<AdminPort> Tcp, IReadOnlyList<AdminMember> Store, IReadOnlyList<AdminCertificate> Certificates)
{
    /// <summary>Gets the hosts with automatic certificates; null if the proxy has no secret keys.</summary>
    public IReadOnlyList<AutomaticCertificate>? AutomaticCertificates { get; init; }
}

/// <summary>A TCP port.</summary>
/// <param name="Listen">The address.</param>
/// <param name="Service">The service that gets the connections; null for the store.</param>
/// <param name="Connections">The number of open connections.</param>
internal sealed record AdminPort(string Listen, string? Service, int Connections);

/// <summary>A member of the store's cluster.</summary>
/// <param name="Url">Its client URL.</param>
/// <param name="IsListed">Whether it comes from the cluster's member list; otherwise it comes from the settings.</param>
/// <param name="IsUsed">Whether it gets new connections.</param>
/// <param name="Reason">The error of its last health check; null if it is healthy.</param>
/// <param name="Connections">The number of connections to it.</param>
internal sealed record AdminMember(string Url, bool IsListed, bool IsUsed, string? Reason, int Connections);

/// <summary>A certificate.</summary>
/// <param name="Subject">The file that it comes from.</param>
/// <param name="Names">The host names in it.</param>
/// <param name="Until">When it expires.</param>
/// <param name="Reason">Why the current content of its files is not used; null if it is.</param>
internal sealed record AdminCertificate(string Subject, IReadOnlyList<string> Names, DateTimeOffset Until, string? Reason);
