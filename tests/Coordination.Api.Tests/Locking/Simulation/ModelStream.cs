using Coordination.Api.Locking;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Grpc.Core;

namespace Coordination.Api.Tests.Locking.Simulation;

/// <summary>
/// One stream with the member's state machine, and everything that is in transit: messages, transactions, results and watch responses. Each
/// move delivers one of them. The member continues after its client has left, until it is stopped.
/// </summary>
internal sealed class ModelStream(LockWorld world)
{
    public const int Moves = 7;

    private readonly List<StepBatch> _running = [];
    private readonly List<Action> _results = [];
    private readonly List<WatchCreateRequest> _watches = [];
    private readonly Queue<WatchResponse> _watchResponses = new();

    /// <summary>The last revision that the member has applied.</summary>
    private long _applied = 1;

    /// <summary>The semaphores are in a partition of their own.</summary>
    public LockStreamServer Server { get; } = new(static key => key[0] == 's' ? 1u : 0u, merges: world.Random.Next(4) > 0);

    public Queue<LockStreamRequest> Requests { get; } = new();

    public Queue<LockStreamResponse> Responses { get; } = new();

    public bool IsFrozen { get; set; }

    public bool HasEnded { get; private set; }

    /// <summary>Makes one of the moves. Returns false if it has nothing to deliver.</summary>
    public bool Move(int move)
    {
        if (IsFrozen || HasEnded)
        {
            return false;
        }

        var hasMoved = move switch
        {
            0 => ReceiveRequest(),
            1 => RunBatch(),
            2 => DeliverResult(),
            3 => ApplyRevision(),
            4 => ServeWatches(),
            5 => DeliverWatchResponse(),
            _ => Tick(),
        };
        Server.TakeBatches(_running);
        while (Server.TakeRenewal() is { } renewal)
        {
            _results.Add(() => Renew(renewal));
        }

        while (Server.TakeResponse() is { } response)
        {
            Responses.Enqueue(response);
        }

        return hasMoved;
    }

    /// <summary>Fails the running transactions. A write may have been applied, or may be applied later.</summary>
    public void ChangeLeader()
    {
        foreach (var batch in _running)
        {
            var fate = world.Random.Next(4);
            if (fate == 0 && batch.IsWrite)
            {
                world.Store.Run(batch.CreateRequest(), world.Store.Revision);
            }
            else if (fate == 1 && batch.IsWrite)
            {
                world.LateWrites.Add(batch.CreateRequest());
            }

            _results.Add(() => Server.OnFailure(batch, fate == 2 ? EtcdErrors.NoLeader : EtcdErrors.TimedOut));
        }

        _running.Clear();
    }

    public void RefuseBatch()
    {
        if (world.TakeAny(_running) is { } batch)
        {
            _results.Add(() => Server.OnFailure(batch, EtcdErrors.PermissionDenied));
        }
    }

    /// <summary>Ends the stream at the member. Its writes can still be applied.</summary>
    public void End()
    {
        HasEnded = true;
        world.LateWrites.AddRange(_running.Where(static batch => batch.IsWrite).Select(static batch => batch.CreateRequest()));
        _running.Clear();
    }

    private bool ReceiveRequest()
    {
        if (!Server.CanReceive || !Requests.TryDequeue(out var request))
        {
            return false;
        }

        Assert.Null(Server.Receive(request));
        if (request.Operations.Count > 0 && world.HasFault(oneIn: 100))
        {
            world.Count("repeated requests");
            Assert.Contains("must increase", Server.Receive(request), StringComparison.Ordinal);
            End();
        }

        return true;
    }

    private bool RunBatch()
    {
        if (world.TakeAny(_running) is not { } batch)
        {
            return false;
        }

        // A stale read can come from another replica than the watches, and so be older than their events.
        var isStale = batch.Steps[0].Kind == StepKind.StaleRead;
        var revision = isStale ? Math.Max(1, _applied - (world.HasFault(oneIn: 4) ? world.Random.Next(8) : 0)) : world.Store.Revision;
        var response = world.Store.Run(batch.CreateRequest(), revision);
        _applied = isStale ? _applied : world.Store.Revision;
        world.Count(batch.Steps.Count > 1 ? "merged writes" : "single steps");
        world.Count(batch.IsConfirmation ? "confirmations" : "other steps");
        _results.Add(response is null
            ? () => Server.OnFailure(batch, new Status(StatusCode.NotFound, "etcdserver: requested lease not found"))
            : () => Server.OnResult(batch, response));
        return true;
    }

    private void Renew(LockOperation renewal)
    {
        var lease = renewal.Renew.LeaseId;
        if (world.HasFault(oneIn: 10))
        {
            Server.OnRenewalFailure(renewal.Number, EtcdErrors.NoLeader);
        }
        else
        {
            Server.OnRenewed(renewal.Number, new() { Header = new(), ID = lease, TTL = world.Store.HasLease(lease) ? 60 : 0 });
        }
    }

    private bool DeliverResult()
    {
        var deliver = world.TakeAny(_results);
        deliver?.Invoke();
        return deliver is not null;
    }

    private bool ApplyRevision()
    {
        var lag = world.Store.Revision - _applied;
        _applied += lag == 0 ? 0 : world.Random.NextInt64(lag) + 1;
        return lag > 0;
    }

    private bool ServeWatches()
    {
        var before = _watchResponses.Count;
        while (Server.TakeWatchRequest() is { } request)
        {
            if (request.CreateRequest is not { } created)
            {
                _watches.RemoveAll(watch => watch.WatchId == request.CancelRequest.WatchId);
                _watchResponses.Enqueue(new WatchResponse { WatchId = request.CancelRequest.WatchId, Canceled = true });
            }
            else if (world.HasFault(oneIn: 100))
            {
                _watchResponses.Enqueue(new WatchResponse { WatchId = -1, Created = true, Canceled = true });
            }
            else
            {
                _watches.Add(created);
                _watchResponses.Enqueue(new WatchResponse { WatchId = created.WatchId, Created = true });
            }
        }

        _watches.RemoveAll(watch => !TrySendEvents(watch));
        return _watchResponses.Count > before;
    }

    private bool TrySendEvents(WatchCreateRequest watch)
    {
        if (watch.StartRevision < world.Store.Compacted)
        {
            world.Count("compacted watches");
            _watchResponses.Enqueue(new() { WatchId = watch.WatchId, Canceled = true, CompactRevision = world.Store.Compacted });
            return false;
        }

        for (; watch.StartRevision <= _applied; watch.StartRevision++)
        {
            var changes = world.Store.DeletedAt(watch.StartRevision, watch.Key, watch.RangeEnd)
                .Select(key => new Event { Kv = new KeyValue { Key = key.Key, ModRevision = watch.StartRevision } })
                .Concat(world.Store.At(watch.StartRevision)
                    .Where(key => key.Key == watch.Key && key.ModRevision == watch.StartRevision)
                    .Select(static key => new Event { Kv = key }))
                .ToList();
            if (changes.Count > 0)
            {
                _watchResponses.Enqueue(new WatchResponse { WatchId = watch.WatchId, Events = { changes } });
            }
        }

        return true;
    }

    private bool DeliverWatchResponse()
    {
        if (!_watchResponses.TryDequeue(out var response))
        {
            return false;
        }

        Server.OnWatch(response);
        return true;
    }

    private bool Tick()
    {
        var isNeeded = Server.NeedsTick;
        if (isNeeded && !Server.Tick())
        {
            End();
        }

        return isNeeded;
    }
}
