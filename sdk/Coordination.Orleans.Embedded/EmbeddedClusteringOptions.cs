using Coordination.Server;

namespace Coordination.Orleans.Embedded;

/// <summary>The options of an Orleans client that finds its gateways in a store inside the silos.</summary>
public sealed class EmbeddedClusteringOptions
{
    /// <summary>Gets the <see cref="EmbeddedCoordinationOptions.Seeds"/> of the silos.</summary>
    public IList<Uri> Seeds { get; } = [];

    /// <summary>Gets or sets a function that returns further <see cref="Seeds"/>. It is called whenever the client searches.</summary>
    /// <value>The default is null.</value>
    public Func<CancellationToken, Task<IEnumerable<Uri>>>? FindSeeds { get; set; }

    /// <summary>Gets or sets the certificates for seeds with <c>https</c>, like <see cref="NodeOptions.PeerTls"/> of the silos.</summary>
    public TlsOptions Tls { get; set; } = new();
}
