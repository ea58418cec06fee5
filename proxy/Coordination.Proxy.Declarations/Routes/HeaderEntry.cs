namespace Coordination.Proxy;

/// <summary>Changes to the headers of requests or responses, as declared.</summary>
internal sealed record HeaderEntry
{
    /// <summary>Gets the headers to set; earlier values are replaced.</summary>
    public IReadOnlyDictionary<string, string>? Set { get; init; }

    /// <summary>Gets the values to append.</summary>
    public IReadOnlyDictionary<string, string>? Append { get; init; }

    /// <summary>Gets the headers to remove.</summary>
    public IReadOnlyList<string>? Remove { get; init; }
}
