namespace Coordination.Client;

/// <summary>The options of a watch.</summary>
public sealed record WatchOptions
{
    internal static readonly WatchOptions Default = new();

    /// <summary>
    /// Gets the first revision to watch, inclusive. To miss no change after a read, use the revision of its result plus one. 0 starts with
    /// the first change after the server has created the watch.
    /// </summary>
    /// <value>The default is 0.</value>
    public long StartRevision { get; init; }

    /// <summary>Gets a value that indicates whether changes include the previous key and value.</summary>
    /// <value>The default is false.</value>
    public bool WithPrevious { get; init; }

    /// <summary>Gets a value that indicates whether the watch returns an empty batch for each progress notification.</summary>
    internal bool ShowsProgress { get; init; }

    /// <summary>Gets a value that indicates whether the watch returns only deletions.</summary>
    internal bool DeletionsOnly { get; init; }

    /// <summary>Gets a value that indicates whether the watch quickly leaves a frozen server; see <see cref="WatchProbe"/>.</summary>
    internal bool IsUrgent { get; init; }

    /// <summary>
    /// Gets a function that returns whether the store has the history that the caller knows, up to a revision. A broken watch calls it
    /// before it resumes after that revision. Null compares only the ids of the clusters and their revisions.
    /// </summary>
    internal Func<long, CancellationToken, Task<bool>>? HasHistory { get; init; }

    /// <summary>
    /// Gets the timestamp of the read that the watch continues. If it is old, the first connection calls <see cref="HasHistory"/>, too. 0
    /// for a watch that begins immediately after the read.
    /// </summary>
    internal long ReadTimestamp { get; init; }

    /// <summary>Gets a value that indicates whether the watch throws, instead of retrying, when a server cannot take it now.</summary>
    internal bool EndsWhenDeclined { get; init; }
}
