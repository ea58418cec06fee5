using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;
using KeyValue = Coordination.Protocol.Etcd.KeyValue;
using Kind = Coordination.Protocol.V1.LockEvent.Types.Kind;

namespace Coordination.Api.Locking;

/// <summary>The part of a <see cref="LockStreamServer"/> that writes and observes the keys of registrations. Not thread-safe.</summary>
internal sealed class Registrations(StepQueue steps, DeletionWatches watches, Queue<LockEvent> events)
{
    private const int ObservationBytes = 256;

    private Dictionary<long, Observation> _observations = [];

    public bool IsEmpty => _observations.Count == 0;

    public long Bytes { get; private set; }

    /// <summary>Begins a write. Each write gets its own revision, because readers order group members by revision.</summary>
    public void Register(long number, RegisterOperation request)
    {
        var write = new TxnRequest
        {
            Compare = { LockStep.IsModifiedAt(request.Key, request.ModRevision) },
            Success =
            {
                request.HasValue
                    ? new RequestOp { RequestPut = new() { Key = request.Key, Value = request.Value, Lease = request.LeaseId } }
                    : new RequestOp { RequestDeleteRange = new() { Key = request.Key } },
            },
            Failure = { new RequestOp { RequestRange = new() { Key = request.Key } } },
        };
        steps.Add(new LockStep(number, StepKind.Registration, request.Key, write, Acquisition: null) { IsAlone = true });
    }

    public void Observe(long number, ByteString key)
    {
        var observation = new Observation(number, key);
        _observations.Add(number, observation);
        Bytes += ObservationBytes + key.Length;
        Read(observation);
    }

    /// <summary>Checks that an observation has reported the current state. Ignores unknown numbers.</summary>
    public void Confirm(long number)
    {
        if (_observations.GetValueOrDefault(number) is { IsConfirming: false } observation)
        {
            observation.IsConfirming = true;
            steps.Add(new LockStep(number, StepKind.Confirmation, observation.Key, LockStep.CreateKeyRead(observation.Key), null));
        }
    }

    /// <summary>Ends an observation. Ignores unknown numbers.</summary>
    public void End(long number)
    {
        if (_observations.Remove(number, out var observation))
        {
            _observations = Tables.Shrink(_observations);
            Bytes -= ObservationBytes + observation.Key.Length;
            watches.Cancel(observation);
        }
    }

    public void OnResult(LockStep step, TxnResponse result)
    {
        var found = result.Responses[0].ResponseRange?.Kvs.FirstOrDefault();
        if (step.Kind == StepKind.Registration)
        {
            var put = step.Put;
            var present = result.Succeeded && put is not null
                ? new KeyValue { ModRevision = result.Header.Revision, Lease = put.Lease, Value = put.Value }
                : found;
            Report(step.Number, (present?.Lease, present?.Value) == (put?.Lease, put?.Value) ? Kind.Registered : Kind.Busy, present);
        }
        else if (_observations.TryGetValue(step.Number, out var observation) && step.Kind == StepKind.Confirmation)
        {
            observation.IsConfirming = false;
            Report(step.Number, Kind.Confirmed, key: null);
            if (observation.Watches.Count > 0 && observation.ReportedRevision != (found?.ModRevision ?? 0))
            {
                Read(observation);
            }
        }
        else if (observation is not null)
        {
            observation.Revision = result.Header.Revision;
            watches.Add(observation, observation.Key, ByteString.Empty);
            ReportChange(observation, found);
        }
    }

    public void OnWatch(long number, WatchResponse response)
    {
        if (response is { Canceled: true, CompactRevision: 0 })
        {
            End(number);
            events.Enqueue(new LockEvent { Number = number, Code = (int)StatusCode.FailedPrecondition, Message = response.CancelReason });
        }
        else if (response.Canceled)
        {
            Read(_observations[number]);
        }

        // A deleted key has no create revision.
        foreach (var change in response.Events)
        {
            ReportChange(_observations[number], change.Kv.CreateRevision == 0 ? null : change.Kv);
        }
    }

    private void Read(Observation observation)
    {
        watches.Cancel(observation);
        var read = LockStep.CreateKeyRead(observation.Key);
        steps.Add(new LockStep(observation.Number, StepKind.Observation, observation.Key, read, Acquisition: null));
    }

    private void ReportChange(Observation observation, KeyValue? key)
    {
        observation.ReportedRevision = key?.ModRevision ?? 0;
        Report(observation.Number, Kind.Changed, key);
    }

    private void Report(long number, Kind kind, KeyValue? key) =>
        events.Enqueue(new LockEvent { Number = number, Kind = kind, Revision = key?.ModRevision ?? 0, LeaseId = key?.Lease ?? 0 });

    private sealed class Observation(long number, ByteString key) : WatchingOperation(number)
    {
        public ByteString Key => key;

        /// <summary>Gets or sets the mod revision in the last event; 0 for a missing key.</summary>
        public long ReportedRevision { get; set; }
    }
}
