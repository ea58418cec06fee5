namespace Coordination.Replication.Watching;

/// <summary>The reasons why a <see cref="WatchStream"/> ended.</summary>
public enum WatchStreamEnd
{
    /// <summary>The stream has not ended.</summary>
    None,

    /// <summary>The client closed the stream.</summary>
    Closed,

    /// <summary>The hub stopped.</summary>
    Stopped,

    /// <summary>The client read too slowly, and the hub needed the memory of its events.</summary>
    Dropped,
}
