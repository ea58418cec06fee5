using Coordination.Replication.Observing;
using Coordination.Replication.Planning;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Replication.Tests.Observing;

/// <summary>Remembers the current leader.</summary>
internal sealed class FakeObserver : IReplicaObserver
{
    public (ulong Term, ulong Leader, LeaderEnd Previous) Found { get; private set; }

    public Reason? Cause { get; private set; }

    public void OnLeaderFound(ulong term, ulong leader, LeaderEnd previous, Reason? cause) =>
        (Found, Cause) = ((term, leader, previous), cause);

    public void OnLeaderLost() => Found = default;

    public void OnApplied(Command command, long sizeBytes, long revision, KeyEvent[] events) => throw new NotSupportedException();

    public void OnLoaded(StoreView view) => throw new NotSupportedException();

    public void OnCommitted(StoreView view, bool isComplete) => throw new NotSupportedException();

    public void OnStopped() => throw new NotSupportedException();
}
