namespace Coordination.Proxy;

/// <summary>The fixed redirect of a route.</summary>
internal sealed record RedirectEntry
{
    /// <summary>Gets the target: a URL, or a path on the same host.</summary>
    public string? To { get; init; }

    public int? Status { get; init; }

    /// <summary>Gets a value that indicates whether the rest of the path and the query are appended to the target.</summary>
    public bool? KeepPath { get; init; }
}

/// <summary>The section <c>https</c> of the document.</summary>
internal sealed record HttpsEntry
{
    public IReadOnlyList<string>? Hosts { get; init; }

    public bool? Redirect { get; init; }

    public int? Port { get; init; }

    public string? Hsts { get; init; }

    public bool? Subdomains { get; init; }

    public bool? Preload { get; init; }
}
