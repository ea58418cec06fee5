using Coordination.Api.Locking.Waiters;
using Coordination.Protocol.Etcd;
using KeyState = Coordination.StateMachine.Mvcc.KeyState;
using Kind = Coordination.Protocol.V1.LockEvent.Types.Kind;

namespace Coordination.Api.Locking;

/// <summary>The part of a <see cref="LockStreamServer"/> that reports on the keys of registrations. Not thread-safe.</summary>
internal sealed class Registrations(OpenOperations operations)
{
    public void OnWrite(LockStep step, StepResult result)
    {
        var put = step.Registered;
        var present = result.Succeeded && put is not null
            ? new KeyValue { ModRevision = result.Revision, Lease = put.Lease, Value = put.Value }
            : result.Found;
        var isWritten = (present?.Lease, present?.Value) == (put?.Lease, put?.Value);
        var report = operations.Report(step.Number, isWritten ? Kind.Registered : Kind.Busy);
        (report.Revision, report.LeaseId) = (present?.ModRevision ?? 0, present?.Lease ?? 0);
    }

    /// <summary>Handles the first read of an observation, or a confirmation. The table can be ahead of that.</summary>
    public void OnRead(WaitingOperation observation, KeyState key, long revision)
    {
        if (revision > observation.Revision && TryReport(observation, key))
        {
            observation.Revision = revision;
        }

        Check(observation);
    }

    /// <summary>Reports a change of an observed key, and lets the observation wait for the next one.</summary>
    public void Check(WaitingOperation observation) => _ = operations.Check(observation) is { } state && TryReport(observation, state.Key);

    private bool TryReport(WaitingOperation observation, KeyState key)
    {
        if (observation.ReportedRevision == key.ModRevision)
        {
            return false;
        }

        var report = operations.Report(observation.Number, Kind.Changed);
        (observation.ReportedRevision, report.Revision, report.LeaseId) = (key.ModRevision, key.ModRevision, key.Lease);
        return true;
    }
}
