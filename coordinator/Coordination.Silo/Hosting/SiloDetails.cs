using System.Globalization;
using Coordination.Silo.Partitions;
using Orleans.Runtime;

namespace Coordination.Silo.Hosting;

/// <summary>
/// The identity of a silo. Its generation comes from <see cref="SiloGeneration"/>. Orleans would take it from the clock, so that a silo
/// started after the clock was set back would look older than its predecessor, and two silos started within a second would be equal.
/// </summary>
internal sealed class SiloDetails(SiloHostOptions options, int generation) : ILocalSiloDetails
{
    /// <inheritdoc/>
    public string Name { get; } = ReplicaAddress.NameOf(options.MemberId);

    /// <inheritdoc/>
    public string ClusterId { get; } = ClusterIdOf(options);

    /// <inheritdoc/>
    public string DnsHostName { get; } = System.Net.Dns.GetHostName();

    /// <inheritdoc/>
    public SiloAddress SiloAddress { get; } = SiloAddress.New(options.AdvertisedEndPoint, generation);

    /// <inheritdoc/>
    /// <remarks>Null without a gateway, as in Orleans' own implementation.</remarks>
    public SiloAddress GatewayAddress { get; } =
        options.Gateway is { } gateway ? SiloAddress.New(options.AdvertisedEndPoint.Address, gateway.Port, 0) : null!;

    public static string ClusterIdOf(SiloHostOptions options) => options.ClusterId.ToString("x16", CultureInfo.InvariantCulture);
}
