namespace Coordination.Client;

/// <summary>The leadership of this process: a lock that an operator can hand over. Dispose it to resign. Thread-safe.</summary>
public interface ILeadership : ILockHandle
{
    /// <summary>
    /// Gets a token that is cancelled when an operator hands the leadership over to another candidate. Finish the work and dispose the
    /// leadership then; it stays valid until that.
    /// </summary>
    CancellationToken HandoverToken { get; }
}
