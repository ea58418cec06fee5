namespace Coordination.Api.V2;

/// <summary>A request for a node, with the parameters that the v2 API knows.</summary>
/// <param name="Path">The path of the node.</param>
internal sealed record NodeRequest(string Path)
{
    public string Value { get; init; } = string.Empty;

    /// <summary>Gets the time to live; null for no expiry.</summary>
    public TimeSpan? TimeToLive { get; init; }

    public bool IsDirectory { get; init; }

    /// <summary>Gets whether the node has to exist (true) or must not exist (false); null if both are fine.</summary>
    public bool? PreviousExists { get; init; }

    /// <summary>Gets the value that the node must have; null for any.</summary>
    public string? PreviousValue { get; init; }

    /// <summary>Gets the index of the last change that the node must have; 0 for any.</summary>
    public long PreviousIndex { get; init; }

    /// <summary>Gets a value that indicates whether only the time to live changes.</summary>
    public bool IsRefresh { get; init; }

    public bool IsRecursive { get; init; }

    /// <summary>Gets a value that indicates whether the read goes through the leader.</summary>
    public bool NeedsQuorum { get; init; }

    public bool IsWait { get; init; }

    /// <summary>Gets the first index to wait for; 0 for the next change.</summary>
    public long WaitIndex { get; init; }

    /// <summary>Gets a value that indicates whether a wait returns every change instead of the first one.</summary>
    public bool IsStream { get; init; }

    /// <summary>Gets a value that indicates whether the response of a change has only its action.</summary>
    public bool OmitsNode { get; init; }

    public bool HasComparison => PreviousValue is not null || PreviousIndex != 0;

    /// <summary>Returns the reason why the comparison of the request fails for a node; null if it holds.</summary>
    public V2Error? FindMismatch(Node node)
    {
        List<string> causes = [];
        if (PreviousValue is not null && PreviousValue != node.Value)
        {
            causes.Add($"[{PreviousValue} != {node.Value}]");
        }

        if (PreviousIndex != 0 && PreviousIndex != node.ModifiedIndex)
        {
            causes.Add(FormattableString.Invariant($"[{PreviousIndex} != {node.ModifiedIndex}]"));
        }

        return causes.Count == 0 ? null : V2Error.CompareFailed(string.Join(' ', causes));
    }
}
