namespace Coordination.Partitioning.Memory;

/// <summary>A connection in <see cref="ClientConnections"/>. Thread-safe.</summary>
internal interface IClientConnection
{
    /// <summary>Gets the timestamp since which it has had no call of a known caller; null while it has one.</summary>
    long? IdleSince { get; }

    /// <summary>Gets a value that indicates whether a call has had a user, or has needed none.</summary>
    bool HasCaller { get; }

    /// <summary>Returns its memory now, and closes it on another thread.</summary>
    void Close();
}
