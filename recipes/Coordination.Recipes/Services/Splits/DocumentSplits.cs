using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Recipes;

/// <summary>Reads only the splits from the proxy's configuration document, for the readers that are not proxies.</summary>
internal static partial class DocumentSplits
{
    private static readonly DocumentReader Reader = new(Json.Default);

    /// <summary>Returns the prefix of the copies that have only the splits. The document itself can contain secrets.</summary>
    public static string PrefixOf(string registryPrefix) => $"{registryPrefix.TrimEnd('/')}-splits/";

    /// <summary>Returns a document with only these splits.</summary>
    public static byte[] Write(IEnumerable<(string Service, IReadOnlyList<SplitShare> Shares)> splits)
    {
        Dictionary<string, ServicePart> services = [];
        foreach (var (service, shares) in splits)
        {
            services[service] = new([.. shares.Select(static share => new SharePart(share.Version, share.Tag, share.Weight))]);
        }

        return JsonSerializer.SerializeToUtf8Bytes(new Copy(services), CopyJson.Default.Copy);
    }

    /// <summary>Returns the valid splits; null if the document is unreadable, which leaves the previous version in force.</summary>
    public static List<(string Service, IReadOnlyList<SplitShare> Shares)>? Find(ReadOnlyMemory<byte> content)
    {
        try
        {
            using var document = DocumentReader.Parse(content);
            return !document.Root.TryGetProperty("services", out var services) || services.ValueKind != JsonValueKind.Object ? [] :
            [
                .. from service in services.EnumerateObject()
                   let shares = FindShares(document, service.Value)
                   where shares is not null
                   select (service.Name.Trim(), shares),
            ];
        }
        catch (Exception unreadable) when (unreadable is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <inheritdoc cref="Find(ReadOnlyMemory{byte})"/>
    public static List<(string Service, IReadOnlyList<SplitShare> Shares)>? Find(NamedVersion found) =>
        found.Version is { } version ? Find(version.Content.Bytes) : found.Problem is null ? [] : null;

    /// <summary>Returns the valid split of one service, whatever errors its other settings have; otherwise null.</summary>
    public static IReadOnlyList<SplitShare>? FindShares(ParsedDocument document, JsonElement service)
    {
        try
        {
            return Reader.Read<ServicePart>(document, service).Split is { } shares
                && shares.All(static share => share is { Weight: >= 0 and <= SplitShare.WeightMax })
                ? [.. shares.Select(static share => new SplitShare(share.Version, share.Tag, share.Weight!.Value))]
                : null;
        }
        catch (JsonException)
        {
            // The proxy ignores this split too, and reports the error.
            return null;
        }
    }

    private sealed record Copy(Dictionary<string, ServicePart> Services);

    private sealed record ServicePart(IReadOnlyList<SharePart>? Split);

    /// <summary>With a misspelt version or tag, a share would match all instances.</summary>
    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
    private sealed record SharePart(string? Version, string? Tag, int? Weight);

    [JsonSerializable(typeof(ServicePart))]
    private sealed partial class Json : JsonSerializerContext;

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
    [JsonSerializable(typeof(Copy))]
    private sealed partial class CopyJson : JsonSerializerContext;
}
