using Coordination.Api.Locking.Waiters;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Waiting;
using Grpc.Core;
using KeyState = Coordination.StateMachine.Mvcc.KeyState;
using Kind = Coordination.Protocol.V1.LockEvent.Types.Kind;

namespace Coordination.Api.Locking;

/// <summary>The part of a <see cref="LockStreamServer"/> that queues and grants locks, and reports their loss. Not thread-safe.</summary>
/// <remarks>
/// A lock is granted only by a state that shows, at one revision, the waiter's own key and fewer waiters ahead than permits. No key can
/// join ahead later, so that state may be stale. A resumed hold and a failed try need a linearizable read first.
/// </remarks>
internal sealed class Acquisitions(OpenOperations operations, StepQueue steps, IStreamWaiters waiters)
{
    public void Begin(Acquisition acquisition)
    {
        operations.Add(acquisition);
        if (acquisition is { Token: 0, Request.IsTry: false })
        {
            Enter(acquisition);
        }
        else if (acquisition.Token == 0 && waiters.CanRead(acquisition))
        {
            Check(acquisition);
        }
        else
        {
            steps.Add(acquisition.CreateRead());
        }
    }

    public void OnEntry(Acquisition acquisition, StepResult result)
    {
        if (result.Succeeded)
        {
            acquisition.Token = acquisition.Revision = result.Revision;
            Check(acquisition);
        }
        else
        {
            steps.Add(acquisition.CreateRead());
        }
    }

    public void OnRead(Acquisition acquisition, KeyValue? own, long revision)
    {
        (acquisition.Revision, acquisition.HasRead) = (revision, true);
        if (acquisition.Token != 0 || (own is null && acquisition.Request.IsTry))
        {
            Check(acquisition);
        }
        else if (own is null)
        {
            // An earlier attempt has created the key, and it was deleted since.
            End(acquisition, Kind.Lost);
        }
        else if (own.Value == acquisition.Request.Value && own.Lease == acquisition.Request.LeaseId)
        {
            acquisition.Token = own.CreateRevision;
            Check(acquisition);
        }
        else
        {
            // The token of that key was already used.
            operations.Fail(acquisition.Number, new Status(StatusCode.AlreadyExists, "coordination: another acquisition has the key"));
        }
    }

    public void OnConfirmation(Acquisition acquisition, KeyState own, long revision)
    {
        if (!acquisition.IsHeldIn(own))
        {
            Lose(acquisition, own);
            return;
        }

        // A waiter's next state must be as new as the confirmation, so that a replica which lags cannot hide its turn.
        operations.Report(acquisition.Number, Kind.Confirmed, acquisition.Token);
        acquisition.Revision = acquisition.Queue is null ? acquisition.Revision : Math.Max(acquisition.Revision, revision);
        Check(acquisition);
    }

    /// <summary>Reports what has changed about an acquisition, and lets it wait for the next change.</summary>
    public void Check(Acquisition acquisition)
    {
        if (operations.Check(acquisition) is not { } state)
        {
            return;
        }

        if (acquisition.Token == 0)
        {
            Try(acquisition, state);
        }
        else if (!acquisition.IsHeldIn(state.Key))
        {
            Lose(acquisition, state.Key);
        }
        else if (acquisition.Queue is not null)
        {
            GrantOrQueue(acquisition, state);
        }
    }

    private void Enter(Acquisition acquisition)
    {
        var entry = acquisition.CreateEntry(canWait: waiters.IsBehindWaiter(acquisition));
        steps.Add(waiters.CanRead(acquisition) ? entry : acquisition.NameQueue(entry));
    }

    private void Try(Acquisition acquisition, WaiterState state)
    {
        operations.StopWaiting(acquisition);
        if (state is { HasTurn: true, Key.Exists: false })
        {
            Enter(acquisition);
        }
        else if (acquisition.HasRead && !state.Key.Exists)
        {
            End(acquisition, Kind.Busy);
        }
        else
        {
            steps.Add(acquisition.CreateRead());
        }
    }

    private void GrantOrQueue(Acquisition acquisition, WaiterState state)
    {
        var wasGranted = acquisition.Request.IsGranted;
        if (state.HasTurn)
        {
            acquisition.Queue = null;
            operations.Report(acquisition.Number, Kind.Granted, acquisition.Token).IsDelayed = state.IsDelayed && !wasGranted;
        }
        else if (wasGranted)
        {
            // A restore has brought back an earlier holder.
            End(acquisition, Kind.Lost);
        }
        else if (!acquisition.IsQueued)
        {
            acquisition.IsQueued = true;
            operations.Report(acquisition.Number, Kind.Queued, acquisition.Token);
        }
    }

    /// <summary>Reports a loss. A key that has only lost its lease is deleted, because it would block etcd's clients forever.</summary>
    private void Lose(Acquisition acquisition, KeyState left)
    {
        End(acquisition, Kind.Lost);
        if (left.CreateRevision == acquisition.Token)
        {
            steps.Add(LockStep.CreateRelease(acquisition.Number, acquisition.RequestKey, acquisition.Token));
        }
    }

    private void End(Acquisition acquisition, Kind kind)
    {
        operations.Report(acquisition.Number, kind, acquisition.Token);
        operations.End(acquisition.Number);
    }
}
