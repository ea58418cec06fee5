namespace Coordination.Proxy;

/// <summary>A declared route: a member of <c>routes</c> in the document, or the metadata of an instance.</summary>
internal sealed record RouteEntry
{
    public string? Name { get; init; }

    public string? Service { get; init; }

    public string? Path { get; init; }

    public bool? Strip { get; init; }

    public IReadOnlyList<string>? Hosts { get; init; }

    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    public IReadOnlyList<string>? Methods { get; init; }

    public IReadOnlyList<string>? Grpc { get; init; }

    public int? Order { get; init; }

    public string? Role { get; init; }

    public string? Port { get; init; }

    public string? GrpcPort { get; init; }

    public RateEntry? Rate { get; init; }

    public MirrorEntry? Mirror { get; init; }

    public bool? KeepHost { get; init; }

    public bool? Rewrite { get; init; }

    public HeaderEntry? RequestHeaders { get; init; }

    public HeaderEntry? ResponseHeaders { get; init; }

    public AccessEntry? Access { get; init; }

    public RedirectEntry? Redirect { get; init; }

    public bool? AddSlash { get; init; }

    public CorsEntry? Cors { get; init; }

    public bool? Compress { get; init; }

    public CookieEntry? Cookies { get; init; }

    public string? BodyMax { get; init; }
}
