using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>
/// An observation of a key that is held without an acquisition on the session, such as the claim of a message. The session renews its
/// lease while the thread pool is blocked, so it must also be able to report its removal. Thread-safe.
/// </summary>
internal sealed class ObservedHold : LockTicket
{
    /// <summary>Its continuations run in a loss notice.</summary>
    private readonly TaskCompletionSource _removed = new();
    private readonly LeaseId _lease;

    /// <param name="key">The key, with its namespace.</param>
    /// <param name="session">The session of the key.</param>
    public ObservedHold(Key key, LeaseSession session)
        : base(new() { Observe = new() { Key = key.ToByteString() } }) =>
        (_lease, TimeToLive, IsPostponed) = (session.Id, session.TimeToLive, true);

    /// <summary>Gets a task that completes when the key is deleted, or belongs to another lease.</summary>
    public Task Removed => _removed.Task;

    public override void OnKey(V1.LockEvent state)
    {
        if (state.Revision == 0 || (state.LeaseId != 0 && state.LeaseId != _lease.Value))
        {
            LossNotices.Post(() => _removed.TrySetResult());
        }
    }
}
