namespace Coordination.Api.Locking;

/// <summary>An operation that can have <see cref="DeletionWatches"/>.</summary>
internal abstract class WatchingOperation(long number)
{
    public long Number => number;

    /// <summary>Gets or sets the last revision that a result or an event has shown.</summary>
    public long Revision { get; set; }

    /// <summary>Gets or sets a value that indicates whether a confirmation of it is under way.</summary>
    public bool IsConfirming { get; set; }

    public List<long> Watches { get; } = [];
}
