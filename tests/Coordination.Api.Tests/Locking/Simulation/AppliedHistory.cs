using Coordination.Replication.Waiting;
using Coordination.Replication.Watching;
using Coordination.StateMachine;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Model;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Api.Tests.Locking.Simulation;

/// <summary>Repeats each revision of the model in the real state machine, whose views and events feed the members' tables.</summary>
internal sealed class AppliedHistory(ModelStore model)
{
    private readonly PartitionState _state = new(new MemoryStore());
    private readonly Dictionary<long, (StoreView View, AppliedWrite Write)> _revisions = [];

    public StoreView ViewAt(long revision)
    {
        _revisions.TryAdd(_state.View.Revision, (_state.View, default));
        while (_state.View.Revision < revision)
        {
            Repeat(_state.View.Revision + 1);
        }

        return _revisions[revision].View;
    }

    /// <summary>Feeds a table with the revisions after one up to another, as a commit or as a snapshot.</summary>
    public void Feed(WaiterTable table, long after, long last, bool isSnapshot) => table.Publish(
        ViewAt(last), isSnapshot ? null : [.. Enumerable.Range((int)after + 1, (int)(last - after)).Select(at => _revisions[at].Write)]);

    private void Repeat(long revision)
    {
        var written = Array.FindAll(model.At(revision), key => key.ModRevision == revision);
        foreach (var key in written.Where(key => key.Lease != 0 && _state.FindLease(key.Lease) is null))
        {
            Apply(new LeaseGrantCommand(key.Lease, 60));
        }

        Operation[] changes =
        [
            .. written.Select(static key => new PutOperation(key.Key.ToByteArray(), default, key.Lease)),
            .. model.DeletedAt(revision).Select(static key => new DeleteRangeOperation(KeyRange.OfKey(key.Key.Span))),
        ];
        Apply(new TxnCommand(new TxnOperation([], changes, [])));
        _state.Commit();
        _revisions.Add(revision, (_state.View, new AppliedWrite(revision, [.. _state.LastEvents])));
    }

    private void Apply(Command command) => _state.Apply(_state.AppliedIndex + 1, term: 1, command);
}
