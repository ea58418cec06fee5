using Coordination.Replication.Watching;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Api.Watching;

/// <summary>
/// A watch as its client sees it: one id, and a <see cref="Subscription"/> for each partition that has keys of its range. Only the loop of
/// its <see cref="WatchSession"/> uses it.
/// </summary>
/// <param name="id">The id.</param>
/// <param name="creation">The client's request.</param>
/// <param name="startsLate">Whether there is a delay between the response to the creation and the first event.</param>
internal sealed class ClientWatch(long id, WatchCreation creation, bool startsLate)
{
    /// <summary>Gets the memory that is reserved for the watch.</summary>
    public long MemoryBytes { get; init; }

    public long Id { get; } = id;

    public WatchCreation Creation { get; } = creation;

    public bool StartsLate { get; } = startsLate;

    public HashSet<Subscription> Subscriptions { get; } = [];

    /// <summary>Gets or sets the greatest revision at which one of the subscriptions started.</summary>
    public long Revision { get; set; }

    /// <summary>Gets or sets a value that indicates whether the response to the creation was sent.</summary>
    public bool IsCreated { get; set; }

    /// <summary>Gets or sets a value that indicates whether the client gets events.</summary>
    public bool IsReceiving { get; set; }

    /// <summary>
    /// Gets or sets a value that indicates whether the watch must not be created yet, because an earlier one of the same client is not.
    /// </summary>
    public bool IsOutOfTurn { get; set; }
}
