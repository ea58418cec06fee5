namespace Coordination.Recipes;

/// <summary>The options of an election.</summary>
public sealed record ElectionOptions
{
    internal static readonly ElectionOptions Default = new();

    /// <summary>
    /// Gets the time after which a new leader is elected when the leader crashed or is disconnected: the time to live of the lease of each
    /// campaign. Rounded up to whole seconds; servers raise it to their minimum, 2 seconds by default. It has no effect if the caller
    /// provides the session or lease.
    /// </summary>
    /// <value>The default is 15 seconds.</value>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Gets the priority of this candidate. Of the waiting candidates, the one with the highest priority leads next; a leader is not
    /// replaced. It has no effect if the caller provides the session or lease. Such candidates, etcd's clients and earlier releases have
    /// priority 0, and let no other candidate pass.
    /// </summary>
    /// <value>The default is 0.</value>
    public int Priority { get; init; }

    /// <summary>Gets a value that indicates whether each key below the name is a candidate, as for etcd's services and tools.</summary>
    internal bool CountsAllKeys { get; init; }

    /// <inheritdoc cref="LockOptions.Table"/>
    internal ILocalQueues? Table { get; init; }
}
