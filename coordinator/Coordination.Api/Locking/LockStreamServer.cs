using Coordination.Client;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;
using KeyValue = Coordination.Protocol.Etcd.KeyValue;
using Kind = Coordination.Protocol.V1.LockEvent.Types.Kind;

namespace Coordination.Api.Locking;

/// <summary>
/// The member's side of one lock stream (<c>lock_streams.proto</c>), as a pure state machine without a clock, a task or a store. Its inputs
/// are requests, results of transactions and renewals, watch responses and ticks. Its owner, a <see cref="LockStreamCall"/> or the
/// simulation, takes transactions, renewals, watch requests and responses. Not thread-safe.
/// </summary>
/// <remarks>
/// A lock is granted only by a result that shows, at one revision, the waiter's own key and fewer waiters ahead than permits. No key can
/// join ahead later, so that result may be stale. Watches only decide when to read. An acquisition has either one step or watches.
/// A confirmation can run in parallel, because it never grants.
/// </remarks>
/// <param name="partitionOf">Returns the partition of a key.</param>
/// <param name="merges">False to give each write its own transaction.</param>
internal sealed class LockStreamServer(Func<ByteString, uint> partitionOf, bool merges)
{
    /// <summary>The number of steps from which further requests wait.</summary>
    private const int StepsMax = 2048;
    private const int EventsMax = 1024;
    private const int AcquisitionBytes = 1024;
    private const int RenewalBytes = 1024;

    /// <summary>An unreachable partition blocks the creation of all later watches. A new stream continues without it.</summary>
    private const int StalledTicksMax = 300;

    /// <summary>A stream with this many steps is busy. It then postpones the watches of holders for some ticks.</summary>
    private const int BusySteps = 32;
    private const int BusyTicks = 10;

    private readonly StepQueue _steps = new(partitionOf, merges);
    private readonly DeletionWatches _watches = new();
    private readonly Queue<LockEvent> _events = new();
    private readonly Queue<LockOperation> _unbegunRenewals = new();
    private readonly StreamWaiters _waiters = new();
    private Dictionary<long, Acquisition> _acquisitions = [];

    /// <summary>The holders without a watch, since this tick and since the last one. Busy locks are released before they get one.</summary>
    private List<Acquisition> _newHolders = [];
    private List<Acquisition> _dueHolders = [];
    private long _lastNumber;
    private long _bytes;
    private int _renewals;
    private int _busyTicks;
    private bool _isPinged;

    public bool CanReceive => _steps.Count + _renewals < StepsMax;

    public bool IsEmpty => _acquisitions.Count + _steps.Count + _renewals == 0 && Registrations.IsEmpty;

    public bool NeedsTick => _newHolders.Count + _dueHolders.Count > 0 || _watches.IsCreating;

    /// <summary>Gets an estimate of the memory of all operations and watches.</summary>
    public long Bytes => _bytes + _steps.Bytes + _watches.Bytes + Registrations.Bytes + ((long)_renewals * RenewalBytes);

    private Registrations Registrations => field ??= new(_steps, _watches, _events);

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
            Begin(operation);
        }

        return null;
    }

    public void OnResult(StepBatch batch, TxnResponse response)
    {
        _steps.OnEnded(batch);
        for (var i = 0; i < batch.Steps.Count; i++)
        {
            var step = batch.Steps[i];
            if (step.Acquisition is null && step.Kind != StepKind.Release)
            {
                Registrations.OnResult(step, response);
            }
            else if (step.Acquisition is null)
            {
                _events.Enqueue(new LockEvent { Number = step.Number, Kind = Kind.Released });
            }
            else if (!step.Acquisition.HasEnded && step.Kind == StepKind.Confirmation)
            {
                OnConfirmation(step.Acquisition, response);
            }
            else if (!step.Acquisition.HasEnded)
            {
                Continue(step.Acquisition, step.Kind, batch.GetResult(response, i), response.Header.Revision);
            }
        }
    }

    public void OnFailure(StepBatch batch, Status status)
    {
        _steps.OnEnded(batch);

        // If the store refuses a batch, retry each write alone. Only one of them may lack its permission or lease.
        var splits = batch.Steps.Count > 1 && CallFailure.KindOf(new RpcException(status)) == FailureKind.Refused;
        foreach (var step in batch.Steps)
        {
            if (splits)
            {
                _steps.Add(step with { IsAlone = true });
            }
            else if (step.Acquisition is not { HasEnded: true })
            {
                Fail(step.Number, step.Acquisition, status);
            }
        }
    }

    public void OnRenewed(long number, LeaseKeepAliveResponse response)
    {
        _renewals--;
        _events.Enqueue(new LockEvent
        {
            Number = number,
            Kind = Kind.Renewed,
            LeaseId = response.ID,
            Ttl = response.TTL,
            Revision = response.Header.Revision,
            ClusterId = response.Header.ClusterId,
        });
    }

    public void OnRenewalFailure(long number, Status status)
    {
        _renewals--;
        Fail(number, acquisition: null, status);
    }

    public void OnWatch(WatchResponse response)
    {
        var owner = _watches.Receive(response);
        if (owner is not Acquisition acquisition)
        {
            if (owner is not null)
            {
                Registrations.OnWatch(owner.Number, response);
            }

            return;
        }

        // A deleted key has no lease either.
        var removals = response.Events.Count(static change => change.Kv.Lease == 0);
        if (response is { Canceled: true, CompactRevision: 0 })
        {
            Fail(acquisition.Number, acquisition, new Status(StatusCode.FailedPrecondition, response.CancelReason));
        }
        else if (response.Canceled)
        {
            Read(acquisition, isStale: false);
        }
        else if (removals > 0 && acquisition.IsGranted)
        {
            Lose(acquisition, response.Events[^1].Kv);
        }
        else if (removals > 0 && (acquisition.DeletionsNeeded -= removals) <= 0)
        {
            acquisition.Revision = response.Events[^1].Kv.ModRevision;
            Read(acquisition, isStale: true);
        }
    }

    /// <summary>Lets time pass. Returns false if the stream must end.</summary>
    public bool Tick()
    {
        // On a busy stream, releases arrive late. A watch for each holder would slow it down further.
        _busyTicks = _steps.Count < BusySteps ? 0 : (_busyTicks + 1) % BusyTicks;
        if (_busyTicks == 0)
        {
            foreach (var holder in _dueHolders.Where(static holder => !holder.HasEnded))
            {
                _watches.Add(holder, holder.Request.Key, ByteString.Empty);
            }

            _dueHolders.Clear();
            (_newHolders, _dueHolders) = (_dueHolders, _newHolders);
        }

        return _watches.Tick() <= StalledTicksMax;
    }

    /// <inheritdoc cref="StepQueue.Take"/>
    public void TakeBatches(List<StepBatch> batches) => _steps.Take(batches);

    public LockOperation? TakeRenewal() => _unbegunRenewals.TryDequeue(out var renewal) ? renewal : null;

    public WatchRequest? TakeWatchRequest() => _watches.Requests.TryDequeue(out var request) ? request : null;

    public LockStreamResponse? TakeResponse()
    {
        if (_events.Count == 0 && !_isPinged)
        {
            return null;
        }

        _isPinged = false;
        var response = new LockStreamResponse();
        while (response.Events.Count < EventsMax && _events.TryDequeue(out var next))
        {
            response.Events.Add(next);
        }

        return response;
    }

    private static long SizeOf(Acquisition acquisition) => AcquisitionBytes + (2L * acquisition.RequestBytes);

    private void Begin(LockOperation operation)
    {
        switch (operation)
        {
            case { Acquire: { } acquire }:
                Acquire(new Acquisition(operation.Number, acquire));
                break;
            case { Release: { } release }:
                Release(operation.Number, release);
                break;
            case { Register: { } register }:
                Registrations.Register(operation.Number, register);
                break;
            case { Observe: { } observe }:
                Registrations.Observe(operation.Number, observe.Key);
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

    private void Acquire(Acquisition acquisition)
    {
        _acquisitions.Add(acquisition.Number, acquisition);
        _bytes += SizeOf(acquisition);
        _steps.Add(acquisition is { Token: 0, Request.IsTry: false }
            ? acquisition.CreateEntry(needsEmptyQueue: false)
            : acquisition.CreateRead(isStale: acquisition.Token == 0));
    }

    private void Release(long number, ReleaseOperation release)
    {
        if (_acquisitions.TryGetValue(release.Acquisition, out var acquisition))
        {
            Remove(acquisition);
        }

        Registrations.End(release.Acquisition);
        if (release.FencingToken != 0)
        {
            _steps.Add(LockStep.CreateRelease(number, release));
        }
    }

    private void Confirm(long number)
    {
        Registrations.Confirm(number);
        if (_acquisitions.GetValueOrDefault(number) is { Token: not 0, IsConfirming: false } acquisition)
        {
            acquisition.IsConfirming = true;
            _steps.Add(acquisition.CreateConfirmation());
        }
    }

    private void OnConfirmation(Acquisition acquisition, TxnResponse result)
    {
        acquisition.IsConfirming = false;
        var own = result.Responses[0].ResponseRange.Kvs.FirstOrDefault();
        if (!acquisition.IsOwnKey(own))
        {
            Lose(acquisition, own);
            return;
        }

        Report(acquisition, Kind.Confirmed);
        if (acquisition is { IsGranted: false, Watches.Count: > 0 } && (acquisition.WatchesQueue || !result.Succeeded))
        {
            Read(acquisition, isStale: false);
        }
    }

    private void Continue(Acquisition acquisition, StepKind step, TxnResponse result, long revision)
    {
        if (step == StepKind.StaleRead && revision < acquisition.Revision)
        {
            Read(acquisition, isStale: false);
            return;
        }

        acquisition.Revision = revision;
        if (step is StepKind.Entry or StepKind.EntryIfEmpty && result.Succeeded)
        {
            acquisition.Token = revision;
            GrantOrWait(acquisition, result);
            return;
        }

        var own = result.Responses[0].ResponseRange.Kvs is [var found] ? found : null;
        if (acquisition.Token == 0)
        {
            ContinueWithoutToken(acquisition, step, result, own);
        }
        else if (!acquisition.IsOwnKey(own))
        {
            Lose(acquisition, own);
        }
        else
        {
            GrantOrWait(acquisition, result);
        }
    }

    /// <summary>Continues after an entry that has not created the key, or after a read of a try. A stale read never ends a try.</summary>
    private void ContinueWithoutToken(Acquisition acquisition, StepKind step, TxnResponse result, KeyValue? own)
    {
        if (own is not null && step != StepKind.StaleRead)
        {
            Adopt(acquisition, own);
        }
        else if (step == StepKind.Entry)
        {
            // The fence exists: an earlier attempt has created the key, and it was deleted since.
            End(acquisition, Kind.Lost);
        }
        else if (own is not null || step == StepKind.EntryIfEmpty || acquisition.FindAhead(result) is not { } ahead)
        {
            Read(acquisition, isStale: false);
        }
        else if (ahead.Count < acquisition.Request.Permits)
        {
            _steps.Add(acquisition.CreateEntry(needsEmptyQueue: ahead.Count == 0 && !acquisition.HasTriedEmptyQueue));
        }
        else if (step == StepKind.StaleRead)
        {
            Read(acquisition, isStale: false);
        }
        else
        {
            End(acquisition, Kind.Busy);
        }
    }

    /// <summary>Continues with the key of an earlier attempt. Another acquisition's key has a token that was already used.</summary>
    private void Adopt(Acquisition acquisition, KeyValue own)
    {
        if (own.Value == acquisition.Request.Value && own.Lease == acquisition.Request.LeaseId)
        {
            acquisition.Token = own.CreateRevision;
            Read(acquisition, isStale: true);
        }
        else
        {
            Fail(acquisition.Number, acquisition, new Status(StatusCode.AlreadyExists, "coordination: another acquisition has the key"));
        }
    }

    private void GrantOrWait(Acquisition acquisition, TxnResponse result)
    {
        if (acquisition.FindAhead(result) is not { } ahead)
        {
            Read(acquisition, isStale: true);
        }
        else if (ahead.Count < acquisition.Request.Permits)
        {
            Grant(acquisition, !acquisition.IsGranted && acquisition.HasDelayMarker(result));
        }
        else if (acquisition.IsGranted)
        {
            // A restore has brought back an earlier holder.
            End(acquisition, Kind.Lost);
        }
        else
        {
            Wait(acquisition, ahead);
        }
    }

    private void Grant(Acquisition acquisition, bool isDelayed)
    {
        StopWaiting(acquisition);
        acquisition.IsGranted = true;
        _newHolders.Add(acquisition);
        Report(acquisition, Kind.Granted).IsDelayed = isDelayed;
    }

    private void Wait(Acquisition acquisition, List<KeyValue> ahead)
    {
        if (_waiters.Add(acquisition))
        {
            Report(acquisition, Kind.Queued);
        }

        if (acquisition.IsParked)
        {
            return;
        }

        var permits = acquisition.Request.Permits;
        if (acquisition.WatchesQueue)
        {
            acquisition.DeletionsNeeded = ahead.Count - permits + 1;
            _watches.Add(acquisition, acquisition.Request.Queue, acquisition.QueueEnd);
            return;
        }

        // The waiter cannot get a permit until one of these keys is deleted, so it watches only them.
        (acquisition.DeletionsNeeded, acquisition.Blockers) = (1, ahead[..permits]);
        foreach (var blocker in acquisition.Blockers)
        {
            _watches.Add(acquisition, blocker.Key, ByteString.Empty);
        }
    }

    private void StopWaiting(Acquisition acquisition)
    {
        acquisition.Blockers = [];
        if (_waiters.Remove(acquisition) is { } next)
        {
            Read(next, isStale: true);
        }
    }

    private void Read(Acquisition acquisition, bool isStale)
    {
        _watches.Cancel(acquisition);
        _steps.Add(acquisition.CreateRead(isStale));
    }

    private void Fail(long number, Acquisition? acquisition, Status status)
    {
        var failure = new LockEvent { Number = number, Kind = Kind.Failed, Code = (int)status.StatusCode, Message = status.Detail };
        _events.Enqueue(failure);
        Registrations.End(number);
        if (acquisition is not null)
        {
            failure.FencingToken = acquisition.Token;
            Remove(acquisition);
        }
    }

    /// <summary>Reports a loss. A key that has only lost its lease is deleted, because it would block etcd's clients forever.</summary>
    private void Lose(Acquisition acquisition, KeyValue? left)
    {
        End(acquisition, Kind.Lost);
        if (left?.CreateRevision == acquisition.Token)
        {
            _steps.Add(LockStep.CreateRelease(acquisition.Number, new() { Key = left.Key, FencingToken = acquisition.Token }));
        }
    }

    private void End(Acquisition acquisition, Kind kind)
    {
        Report(acquisition, kind);
        Remove(acquisition);
    }

    private LockEvent Report(Acquisition acquisition, Kind kind)
    {
        var report = new LockEvent { Number = acquisition.Number, Kind = kind, FencingToken = acquisition.Token };
        _events.Enqueue(report);
        return report;
    }

    private void Remove(Acquisition acquisition)
    {
        acquisition.HasEnded = true;
        _acquisitions.Remove(acquisition.Number);
        _acquisitions = Tables.Shrink(_acquisitions);
        _bytes -= SizeOf(acquisition);
        _watches.Cancel(acquisition);
        StopWaiting(acquisition);
    }
}
