namespace Coordination.Proxy;

/// <summary>Where copies of requests are sent.</summary>
/// <param name="Service">The service that gets the copies.</param>
/// <param name="Version">The version of its instances; null for any.</param>
/// <param name="Share">The share of requests to copy, from 0 to 1.</param>
/// <param name="BodyMax">The maximum length of a copied body, in bytes.</param>
internal sealed record MirrorRule(string Service, string? Version, double Share, int BodyMax)
{
    public const int BodyMaxDefault = 64 * 1024;
}
