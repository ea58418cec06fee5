using System.Globalization;
using Coordination.Client;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Kind = Coordination.Protocol.V1.LockEvent.Types.Kind;

namespace Coordination.Api.Tests.Locking.Simulation;

/// <summary>Writes numbered versions of a registration, observes its key and renews its lease. Checks all results.</summary>
internal sealed class ModelInstance(LockWorld world, LockStreamClient client, ByteString key)
{
    private long _lease;
    private long _revision;
    private int _version;
    private KeyTicket? _write;
    private KeyTicket? _observation;

    private ModelStore Store => world.Store;

    /// <summary>Takes the next step of an application.</summary>
    public void Act()
    {
        _lease = Store.HasLease(_lease) ? _lease : Store.Grant();
        client.Beat([_lease]);
        if (_observation is not { Stage: not LockStage.Ended })
        {
            _observation = Begin(new() { Observe = new() { Key = key } }, _ => world.Count("Changed"));
        }

        if (_write is not { Stage: not LockStage.Ended })
        {
            var value = ByteString.CopyFromUtf8($"{++_version}");
            var write = new RegisterOperation { Key = key, Value = value, LeaseId = _lease, ModRevision = _revision };
            _write = Begin(new() { Register = write }, result => OnWritten(write, result));
        }
    }

    public void OnRenewal(LockEvent result)
    {
        world.Count(result.Kind == Kind.Renewed ? "Renewed" : "failed renewals");
        Assert.False(result is { Kind: Kind.Renewed, Ttl: 0 } && Store.HasLease(result.LeaseId), "A living lease was reported as ended.");
    }

    public void Leave()
    {
        if (_observation is not null)
        {
            client.Forget(_observation);
        }

        Store.Revoke(_lease);
    }

    /// <summary>Checks the instance when nothing is in transit.</summary>
    public void CheckSettled()
    {
        Assert.False(_write is { Stage: not LockStage.Ended }, "A registration has no result.");
        if (_observation is { Stage: not LockStage.Ended, Last: var seen })
        {
            Assert.Equal((Store.Find(key)?.ModRevision ?? 0, Store.Find(key)?.Lease ?? 0), (seen!.Revision, seen.LeaseId));
        }

        // Neither a retry nor a late attempt may write a version twice, or undo a newer one.
        foreach (var life in Store.VersionsOf(key).GroupBy(static stored => stored.CreateRevision))
        {
            var versions = life.Select(static stored => int.Parse(stored.Value.ToStringUtf8(), CultureInfo.InvariantCulture)).ToList();
            Assert.Equal(versions.Distinct().Order(), versions);
        }
    }

    private void OnWritten(RegisterOperation write, LockEvent result)
    {
        world.Count(result.Kind == Kind.Registered ? "Registered" : "outdated registrations");
        var stored = Store.VersionsOf(key).FirstOrDefault(stored => stored.ModRevision == result.Revision);
        Assert.Equal(result.Kind == Kind.Registered, stored?.Value == write.Value);
        _revision = result.Revision;
    }

    private KeyTicket Begin(LockOperation operation, Action<LockEvent> onKey)
    {
        var ticket = new KeyTicket(operation, onKey);
        client.Begin(ticket);
        return ticket;
    }

    private sealed class KeyTicket(LockOperation operation, Action<LockEvent> onKey) : LockTicket(operation)
    {
        public LockEvent? Last { get; private set; }

        public override void OnKey(LockEvent state) => onKey(Last = state);
    }
}
