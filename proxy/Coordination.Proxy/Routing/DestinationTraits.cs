using System.Globalization;
using System.Net;
using Coordination.Discovery;
using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Properties of an instance for load balancing, stored in the metadata of YARP's destination.</summary>
/// <param name="Weight">Its share of the requests, relative to other instances.</param>
/// <param name="Zone">Its zone; null for none.</param>
/// <param name="Version">The version of its program; null if unknown.</param>
/// <param name="Tags">Its tags.</param>
/// <param name="IsDraining">Whether it is draining.</param>
internal sealed record DestinationTraits(int Weight, string? Zone, string? Version, IReadOnlyList<string> Tags, bool IsDraining = false)
{
    private const int WeightDefault = 100;
    private const string WeightKey = "weight";
    private const string ZoneKey = "zone";
    private const string VersionKey = "version";
    private const string TagsKey = "tags";
    private const string DrainingKey = "draining";
    private const string HttpKey = "http";
    private const string PathBaseKey = "path-base";
    private const string PortPrefix = "port.";

    /// <param name="instance">The instance.</param>
    /// <param name="hasOwnProtocol">Whether the instances of its service differ in their HTTP versions.</param>
    public static IReadOnlyDictionary<string, string> Write(ServiceInstance instance, bool hasOwnProtocol = false)
    {
        Dictionary<string, string> metadata = new(StringComparer.OrdinalIgnoreCase)
        {
            [WeightKey] = Math.Max(instance.Weight, 0).ToString(CultureInfo.InvariantCulture),
        };
        if (instance.Zone is { } zone)
        {
            metadata[ZoneKey] = zone;
        }

        if (instance.Version is { } version)
        {
            metadata[VersionKey] = version;
        }

        if (instance.Tags.Count > 0)
        {
            metadata[TagsKey] = string.Join('\n', instance.Tags);
        }

        if (instance.IsDraining)
        {
            metadata[DrainingKey] = "true";
        }

        if (hasOwnProtocol)
        {
            metadata[HttpKey] = InstanceSettings.IsHttp2(instance) ? "2" : "1.1";
        }

        if (InstanceSettings.FindPathBase(instance) is { Length: > 0 } pathBase)
        {
            metadata[PathBaseKey] = pathBase;
        }

        foreach (var (name, port) in instance.Ports)
        {
            metadata[PortPrefix + name] = InstanceAddress.Find(instance with { Port = port }, out _)!;
        }

        // For InstanceChecks.
        foreach (var (key, value) in instance.Metadata.Where(static pair => CheckDefinition.IsKey(pair.Key)))
        {
            metadata[key] = value;
        }

        return metadata;
    }

    /// <summary>Returns the URL of a named port of a destination, or of its main port; null if it has no such port.</summary>
    public static string? FindAddress(DestinationState destination, string? port) => FindAddress(destination.Model.Config, port);

    /// <inheritdoc cref="FindAddress(DestinationState, string?)"/>
    public static string? FindAddress(DestinationConfig destination, string? port) =>
        port is null ? destination.Address : destination.Metadata?.GetValueOrDefault(PortPrefix + port);

    public static string? FindVersion(DestinationState destination) => destination.Model.Config.Metadata?.GetValueOrDefault(VersionKey);

    public static string? FindPathBase(DestinationState destination) => destination.Model.Config.Metadata?.GetValueOrDefault(PathBaseKey);

    /// <summary>Returns the HTTP version of a destination; null if that of its service applies.</summary>
    public static Version? FindHttpVersion(DestinationState destination) =>
        destination.Model.Config.Metadata?.GetValueOrDefault(HttpKey) switch
        {
            null => null,
            "2" => HttpVersion.Version20,
            _ => HttpVersion.Version11,
        };

    public bool IsIn(SplitShare share) => share.Takes(Version, Tags);

    /// <summary>Returns whether a destination with these metadata is draining.</summary>
    public static bool IsDrainingIn(IReadOnlyDictionary<string, string>? metadata) => metadata?.ContainsKey(DrainingKey) == true;

    /// <summary>Returns the properties of a destination; defaults if the proxy did not create it.</summary>
    public static DestinationTraits Read(IReadOnlyDictionary<string, string>? metadata) => metadata is null
        ? new DestinationTraits(WeightDefault, null, null, [])
        : new DestinationTraits(
            int.TryParse(metadata.GetValueOrDefault(WeightKey), CultureInfo.InvariantCulture, out var weight) ? weight : WeightDefault,
            metadata.GetValueOrDefault(ZoneKey),
            metadata.GetValueOrDefault(VersionKey),
            metadata.GetValueOrDefault(TagsKey)?.Split('\n') ?? [],
            IsDrainingIn(metadata));
}
