using Coordination.Api.Locking;
using Coordination.Api.Locking.Writes;
using Coordination.Api.Requests.Translation;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Proposals;
using Coordination.Replication.Reads;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;

namespace Coordination.Api.Tests.Locking.Sessions;

/// <summary>Runs the transactions of a member's streams on its production replica, until the member crashes.</summary>
internal sealed class MemberProcess(SessionWorld world, PartitionReplica replica)
{
    private readonly List<(WriteBatch Batch, Task Outcome, bool IsQueued)> _running = [];

    public PartitionReplica Replica => replica;

    public WriteQueue Writes { get; } = new(mergedMax: 64);

    public void Start(WriteBatch batch, bool isQueued = false)
    {
        var isRead = batch.Writes[0].Step.Kind is StepKind.Read or StepKind.Confirmation;
        Task outcome = isRead ? replica.ReadAsync().AsTask() : replica.ProposeAsync(new TxnCommand(OperationOf(batch)));
        _running.Add((batch, outcome, isQueued));
    }

    public void Tick()
    {
        foreach (var ended in _running.FindAll(static each => each.Outcome.IsCompleted))
        {
            _running.Remove(ended);
            End(ended.Batch, ended.Outcome);
            if (ended.IsQueued)
            {
                Writes.OnEnded();
            }
        }

        Writes.Take(world.Now)?.ForEach(batch => Start(batch, isQueued: true));
    }

    private static TxnOperation OperationOf(WriteBatch batch) =>
        batch.TryCompact() is { } compact ? new([], compact, []) : RequestTranslation.ToOperation(batch.CreateRequest());

    private void End(WriteBatch batch, Task outcome)
    {
        switch (outcome)
        {
            case Task<LinearizableRead> { Result.View: { } view } when view.Read(OperationOf(batch), out var read) == ApplyError.None:
                batch.Complete(ResponseTranslation.ToResponse(read!, new() { Revision = view.Revision }));
                break;
            case Task<ProposalOutcome> { Result.Result.Result: TxnResult written } when batch.TryCompact() is not null:
                batch.Complete(written);
                break;
            case Task<ProposalOutcome> { Result.Result: { Result: TxnResult written, Revision: var revision } }:
                batch.Complete(ResponseTranslation.ToResponse(written, new() { Revision = revision }));
                break;
            case Task<ProposalOutcome> { Result: var failed }:
                var refusal = failed.End == ProposalEnd.Applied ? Refusals.Of(failed.Result.Error) : Refusals.Of(failed.End);
                batch.FailOrSplit(EtcdErrors.Refuse(refusal)).ForEach(single => Start(single));
                break;
            default:
                batch.FailOrSplit(EtcdErrors.Refuse(Refusals.TimedOut));
                break;
        }
    }
}
