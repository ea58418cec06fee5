using Coordination.Api.Locking.Waiters;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;
using KeyState = Coordination.StateMachine.Mvcc.KeyState;
using Kind = Coordination.Protocol.V1.LockEvent.Types.Kind;

namespace Coordination.Api.Locking;

/// <summary>
/// The member's side of one lock stream (<c>lock_streams.proto</c>), as a state machine without a clock or a task. Its inputs are requests,
/// results of transactions and renewals, and wake-ups from the waiter table. Its owner, a <see cref="LockStreamCall"/> or a simulation,
/// takes transactions, renewals and responses. Not thread-safe.
/// </summary>
internal sealed class LockStreamServer
{
    /// <summary>The number of steps from which further requests wait.</summary>
    private const int StepsMax = 2048;
    private const int EventsMax = 1024;
    private const int RenewalBytes = 1024;

    private readonly Queue<LockOperation> _unbegunRenewals = new();
    private readonly IStreamWaiters _waiters;
    private readonly StepQueue _steps;
    private readonly OpenOperations _operations;
    private readonly Acquisitions _acquisitions;
    private readonly Registrations _registrations;
    private long _lastNumber;
    private int _renewals;
    private bool _isPinged;

    /// <param name="partitionOf">Returns the partition of a key.</param>
    /// <param name="waiters">The member's waiter tables.</param>
    public LockStreamServer(Func<ByteString, uint> partitionOf, IStreamWaiters waiters)
    {
        (_waiters, _steps, _operations) = (waiters, new StepQueue(partitionOf), new OpenOperations(waiters));
        (_acquisitions, _registrations) = (new Acquisitions(_operations, _steps, waiters), new Registrations(_operations));
    }

    public bool CanReceive => _steps.Count + _renewals < StepsMax;

    public bool IsEmpty => _steps.Count + _renewals == 0 && _operations.IsEmpty;

    /// <summary>Gets a value that indicates whether the stream has been used for a lock or an election.</summary>
    public bool HasAcquired { get; private set; }

    /// <summary>Gets an estimate of the memory of all operations.</summary>
    public long Bytes => _operations.Bytes + _steps.Bytes + ((long)_renewals * RenewalBytes);

    /// <summary>Begins the operations of a request. Returns the rule that it breaks instead; then the stream must end.</summary>
    public string? Receive(LockStreamRequest request)
    {
        if (LockStreamRules.FindViolation(request, _lastNumber) is { } violation)
        {
            return violation;
        }

        _isPinged |= request.Operations.Count == 0;
        foreach (var operation in request.Operations)
        {
            _lastNumber = operation.Number;
            HasAcquired |= operation.Acquire is not null;
            Begin(operation);
        }

        return null;
    }

    public void OnResult(LockStep step, StepResult result)
    {
        _steps.OnEnded(step);
        var found = result.Found;
        var key = found is null ? default : new KeyState(found.CreateRevision, found.ModRevision, found.Lease);
        switch (step.Kind, step.Operation)
        {
            case (_, { HasEnded: true }):
                break;
            case (StepKind.Entry, Acquisition acquisition):
                _acquisitions.OnEntry(acquisition, result);
                break;
            case (StepKind.Read, Acquisition acquisition):
                _acquisitions.OnRead(acquisition, found, result.Revision);
                break;
            case (StepKind.Read, { } observation):
                _registrations.OnRead(observation, key, result.Revision);
                break;
            case (StepKind.Confirmation, { } confirmed):
                OnConfirmation(confirmed, key, result.Revision);
                break;
            case (StepKind.Registration, _):
                _registrations.OnWrite(step, result);
                break;
            default:
                _operations.Report(step.Number, Kind.Released);
                break;
        }
    }

    public void OnFailure(LockStep step, Status status)
    {
        _steps.OnEnded(step);
        if (step.Operation is not { HasEnded: true })
        {
            _operations.Fail(step.Number, status);
        }
    }

    public void OnRenewed(long number, LeaseKeepAliveResponse response)
    {
        _renewals--;
        var report = _operations.Report(number, Kind.Renewed);
        (report.LeaseId, report.Ttl) = (response.ID, response.TTL);
        (report.Revision, report.ClusterId) = (response.Header.Revision, response.Header.ClusterId);
        report.RaftTerm = response.Header.RaftTerm;
    }

    public void OnRenewalFailure(long number, Status status)
    {
        _renewals--;
        _operations.Fail(number, status);
    }

    public void OnWoken(WaitingOperation operation)
    {
        if (operation is Acquisition { IsWaiting: true } acquisition)
        {
            _acquisitions.Check(acquisition);
        }
        else if (operation.IsWaiting)
        {
            _registrations.Check(operation);
        }
    }

    /// <summary>Called when the stream has ended. Its keys stay.</summary>
    public void OnEnded() => _operations.StopWaiting();

    /// <inheritdoc cref="StepQueue.Take"/>
    public LockStep? TakeStep() => _steps.Take();

    /// <summary>Returns the next renewal, grant or revocation. All have the result of a renewal.</summary>
    public LockOperation? TakeRenewal() => _unbegunRenewals.TryDequeue(out var renewal) ? renewal : null;

    public LockStreamResponse? TakeResponse()
    {
        var events = _operations.Events;
        if (events.Count == 0 && !_isPinged)
        {
            return null;
        }

        _isPinged = false;
        var response = new LockStreamResponse { Events = { Capacity = Math.Min(events.Count, EventsMax) } };
        while (response.Events.Count < EventsMax && events.TryDequeue(out var next))
        {
            response.Events.Add(next);
        }

        return response;
    }

    private void Begin(LockOperation operation)
    {
        switch (operation)
        {
            case { Acquire: { } acquire }:
                _acquisitions.Begin(new Acquisition(operation.Number, acquire, _waiters));
                break;
            case { Release: { } release }:
                _operations.End(release.Acquisition);
                if (release.FencingToken != 0)
                {
                    _steps.Add(LockStep.CreateRelease(operation.Number, release.Key, release.FencingToken));
                }

                break;
            case { Register: { } register }:
                _steps.Add(LockStep.CreateRegistration(operation.Number, register));
                break;
            case { Observe: { } observe }:
                var observation = new WaitingOperation(operation.Number, observe.Key, _waiters);
                _operations.Add(observation);
                _steps.Add(LockStep.CreateRead(StepKind.Read, observation));
                break;
            case { Confirm: { } confirm }:
                Confirm(confirm.Operation);
                break;
            default:
                _unbegunRenewals.Enqueue(operation);
                _renewals++;
                break;
        }
    }

    private void Confirm(long number)
    {
        if (_operations.Find(number) is { IsWaiting: true, IsConfirming: false } operation and not Acquisition { Token: 0 })
        {
            operation.IsConfirming = true;
            _steps.Add(LockStep.CreateRead(StepKind.Confirmation, operation));
        }
    }

    private void OnConfirmation(WaitingOperation operation, KeyState key, long revision)
    {
        operation.IsConfirming = false;
        if (operation is Acquisition acquisition)
        {
            _acquisitions.OnConfirmation(acquisition, key, revision);
        }
        else
        {
            _operations.Report(operation.Number, Kind.Confirmed);
            _registrations.OnRead(operation, key, revision);
        }
    }
}
