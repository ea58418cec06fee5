using Coordination.Api.Locking;
using Coordination.Api.Locking.Writes;
using Coordination.Protocol.V1;
using Coordination.Replication.Waiting;
using Grpc.Core;

namespace Coordination.Api.Tests.Locking.Simulation;

/// <summary>
/// One stream with the member's state machine, waiter table and write queue, and everything that is in transit: messages, transactions,
/// results, commits and wake-ups. Each move delivers one of them. The member continues after its client has left, until it is stopped.
/// </summary>
internal sealed class ModelStream(LockWorld world)
{
    public const int Moves = 7;

    private readonly WaiterTable _table = new(world.History.ViewAt(1));
    private readonly WriteQueue _writes = new(mergedMax: world.Random.Next(1, 9));
    private readonly List<WriteBatch> _running = [];
    private readonly HashSet<WriteBatch> _queued = [];
    private readonly List<LockOperation> _renewals = [];

    /// <summary>The last revision that the member has applied. Results can come from other replicas, and so be newer.</summary>
    private long _applied = 1;
    private long _now;

    public LockStreamServer Server => Served.Server;

    public Queue<LockStreamRequest> Requests { get; } = new();

    public Queue<LockStreamResponse> Responses { get; } = new();

    public bool IsFrozen { get; set; }

    public bool HasEnded { get; private set; }

    private ServedStream Served => field ??= new(_table);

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
            2 => Served.DeliverResult(world.Random),
            3 => Apply(isSnapshot: false),
            4 => Renew(),
            5 => DeliverWakeUp(),
            _ => _writes.Due >= ++_now,
        };
        _running.AddRange(Served.TakeSteps(_writes, due: _now + 2));
        _running.AddRange(_writes.Take(_now)?.Where(_queued.Add) ?? []);
        while (Server.TakeRenewal() is { } renewal)
        {
            _renewals.Add(renewal);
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
        while (world.TakeAny(_running) is { } batch)
        {
            var fate = world.Random.Next(4);
            if (fate == 0)
            {
                world.Store.Run(batch.CreateRequest(), world.Store.Revision);
            }
            else if (fate == 1 && IsWrite(batch))
            {
                world.LateWrites.Add(batch.CreateRequest());
            }

            Fail(batch, fate == 2 ? EtcdErrors.NoLeader : EtcdErrors.TimedOut);
        }
    }

    public void RefuseBatch()
    {
        if (world.TakeAny(_running) is { } batch)
        {
            Fail(batch, EtcdErrors.PermissionDenied);
        }
    }

    /// <summary>Ends the stream at the member. Its writes can still be applied.</summary>
    public void End()
    {
        HasEnded = true;
        Server.OnEnded();
        Assert.True(_table.IsEmpty);
        _running.AddRange(_writes.Take(long.MaxValue) ?? []);
        world.LateWrites.AddRange(_running.Where(IsWrite).Select(static batch => batch.CreateRequest()));
        _running.Clear();
    }

    /// <summary>Applies some of the revisions that the member lacks. Returns false if it has all.</summary>
    public bool Apply(bool isSnapshot)
    {
        var (before, lag) = (_applied, world.Store.Revision - _applied);
        _applied += lag == 0 ? 0 : world.Random.NextInt64(lag) + 1;
        world.Count(isSnapshot ? "snapshots" : "commits");
        world.History.Feed(_table, before, _applied, isSnapshot);
        return lag > 0;
    }

    private static bool IsWrite(WriteBatch batch) => batch.Writes[0].Step.Kind is not (StepKind.Read or StepKind.Confirmation);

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

        var first = batch.Writes[0].Step;
        world.Count(batch.Writes.Count > 1 ? "merged writes" : "single steps");
        world.Count(first.Kind == StepKind.Confirmation ? "confirmations" : first.CanWait ? "waiting entries" : "other steps");
        if (world.Store.Run(batch.CreateRequest(), world.Store.Revision) is { } response)
        {
            OnEnded(batch);
            batch.Complete(response);
        }
        else
        {
            Fail(batch, new Status(StatusCode.NotFound, "etcdserver: requested lease not found"));
        }

        return true;
    }

    private void Fail(WriteBatch batch, Status status)
    {
        OnEnded(batch);
        _running.AddRange(batch.FailOrSplit(new RpcException(status)));
    }

    private void OnEnded(WriteBatch batch)
    {
        if (_queued.Remove(batch))
        {
            _writes.OnEnded();
        }
    }

    private bool Renew()
    {
        if (world.TakeAny(_renewals) is not { Renew.LeaseId: var lease, Number: var number })
        {
            return false;
        }

        if (world.HasFault(oneIn: 10))
        {
            Server.OnRenewalFailure(number, EtcdErrors.NoLeader);
        }
        else
        {
            Server.OnRenewed(number, new() { Header = new(), ID = lease, TTL = world.Store.HasLease(lease) ? 60 : 0 });
        }

        return true;
    }

    private bool DeliverWakeUp()
    {
        if (world.TakeAny(Served.Waiters.Woken) is not { } woken)
        {
            return false;
        }

        Server.OnWoken(woken);
        return true;
    }
}
