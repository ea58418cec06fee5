using System.Text.Json.Serialization;

namespace Coordination.Proxy;

/// <summary>The sections of the document, for its schema. <see cref="ProxyDocument"/> reads their entries one by one.</summary>
internal sealed record DocumentEntry
{
    [JsonPropertyName(DocumentSchema.Field)]
    public string? Schema { get; init; }

    public IReadOnlyList<RouteEntry>? Routes { get; init; }

    public IReadOnlyDictionary<string, ServiceEntry>? Services { get; init; }

    public IReadOnlyDictionary<string, AccessEntry>? AccessRules { get; init; }

    public HttpsEntry? Https { get; init; }

    public CertificatesEntry? Certificates { get; init; }
}
