using Coordination.Client;
using Coordination.Protocol.V1;
using Google.Protobuf;
using KeyValue = Coordination.Protocol.Etcd.KeyValue;

namespace Coordination.Api.Tests.Locking.Simulation;

/// <summary>
/// Acquires and releases locks as the recipes do, and checks each outcome against the store. Without a stream it uses the keys directly,
/// like etcdctl, an earlier release and the fallback.
/// </summary>
/// <param name="world">The world.</param>
/// <param name="process">Its process; null if it never uses a stream.</param>
/// <param name="hasSession">Whether it keeps one lease and uses fences, instead of borrowing leases.</param>
internal sealed class ModelCaller(LockWorld world, ModelProcess? process, bool hasSession)
{
    private AcquireOperation _request = new();
    private long _session;
    private long _beganAt;
    private bool _isDirect;

    public LockTicket? Ticket { get; private set; }

    public LockStage Stage { get; private set; } = LockStage.Ended;

    public long Token { get; private set; }

    public bool HasKey => Store.Find(_request.Key)?.CreateRevision == Token;

    private ModelStore Store => world.Store;

    private bool IsAtHead => Store.Keys.Count(key => IsWaiter(key) && key.CreateRevision < Token) < _request.Permits;

    /// <summary>Takes the next step of an application.</summary>
    public void Act()
    {
        if (Stage == LockStage.Ended)
        {
            Acquire();
        }
        else if (!Poll() && (Stage == LockStage.Holding || world.Random.Next(8) == 0))
        {
            Leave();
        }
    }

    /// <summary>Does what the watches of a caller without a stream would cause. Returns whether its stage has changed.</summary>
    public bool Poll()
    {
        var before = Stage;
        if (_isDirect && Stage is LockStage.Waiting or LockStage.Holding && !HasKey)
        {
            OnOutcome(LockOutcome.Lost);
        }
        else if (_isDirect && Stage == LockStage.Waiting && IsAtHead)
        {
            OnOutcome(LockOutcome.Granted);
        }

        return Stage != before;
    }

    /// <summary>Releases the lock, or cancels the acquisition.</summary>
    public void Leave()
    {
        if (Stage is LockStage.Ended or LockStage.Releasing || (Stage == LockStage.Entering && hasSession))
        {
            return;
        }

        if (!hasSession && (Stage == LockStage.Entering || Ticket is { MayArriveLate: true }))
        {
            process!.Client.Forget(Ticket!);
            End(revokes: true);
            return;
        }

        Stage = LockStage.Releasing;
        if (_isDirect || !process!.Client.TryRelease(Ticket!))
        {
            ContinueDirectly();
        }
    }

    public void OnOutcome(LockOutcome outcome)
    {
        world.Count(outcome.ToString());
        Token = Token == 0 ? Ticket!.Token : Token;
        switch (outcome)
        {
            case LockOutcome.Queued:
                Stage = LockStage.Waiting;
                break;
            case LockOutcome.Granted:
                CheckGrant();
                Stage = LockStage.Holding;
                break;
            case LockOutcome.Busy:
                Assert.Contains(
                    Enumerable.Range((int)_beganAt, (int)(Store.Revision - _beganAt + 1)),
                    revision => Store.At(revision).Count(IsWaiter) >= _request.Permits);
                End(revokes: false);
                break;
            case LockOutcome.Lost or LockOutcome.Released:
                Assert.False(HasKey, $"{outcome}, but the key exists.");
                Assert.Equal(outcome == LockOutcome.Released, Stage == LockStage.Releasing);
                End(revokes: outcome == LockOutcome.Lost);
                break;
            case LockOutcome.Unconfirmed:
                // The member has denied the read of the holder's key. Its owner releases it without the stream.
                Stage = LockStage.Releasing;
                ContinueDirectly();
                break;
            default:
                Assert.Equal(LockOutcome.Refused, outcome);
                ContinueDirectly();
                break;
        }
    }

    /// <summary>Checks the caller when nothing is in transit.</summary>
    public void CheckSettled()
    {
        Assert.False(Stage is LockStage.Entering or LockStage.Releasing, $"A caller is still {Stage}.");
        Assert.False(Stage == LockStage.Holding && !HasKey, "A holder has not learned of its removal.");
        Assert.False(Stage == LockStage.Waiting && IsAtHead, "A waiter has missed its turn.");
    }

    private bool IsWaiter(KeyValue key) =>
        key.Lease != 0 && key.Key.Span.StartsWith(_request.Queue.Span) && !key.Key.Span[_request.Queue.Length..].StartsWith("nested/"u8);

    /// <summary>The invariant: unless an operator has removed them, no more callers hold a lock than it allows.</summary>
    private void CheckGrant()
    {
        if (!HasKey)
        {
            Assert.Contains((_request.Key, Token), world.Removed);
            return;
        }

        // A reader and an earlier reader have different queues to wait for, so this counts only those that exclude each other.
        var others = world.Callers
            .Where(other => other is { Stage: LockStage.Holding, HasKey: true } && IsWaiter(Store.Find(other._request.Key)!));
        Assert.True(others.Count() < _request.Permits, "Too many callers hold the lock.");
        Assert.True(IsAtHead, "The lock was granted out of turn.");
        Assert.DoesNotContain(Store.Keys, key => IsWaiter(key) && key.CreateRevision == Token && key.Key != _request.Key);
        Assert.True(Token > _beganAt, "The fencing token is that of an earlier acquisition.");
    }

    private void Acquire()
    {
        var (prefix, queue, permits) = world.Locks[world.Random.Next(world.Locks.Length)];
        _session = hasSession && !Store.HasLease(_session) ? Store.Grant() : _session;
        var lease = hasSession ? _session : process?.SpareLeases.TryPop(out var spare) == true ? spare : Store.Grant();
        Assert.True(hasSession || Array.TrueForAll(Store.Keys, key => key.Lease != lease), "A spare lease has a key.");
        var attempt = world.Count("acquisitions");
        _request = new AcquireOperation
        {
            Key = ByteString.CopyFromUtf8($"{prefix}{lease}"),
            Value = ByteString.CopyFromUtf8($"{attempt}"),
            LeaseId = lease,
            Queue = ByteString.CopyFromUtf8(queue),
            Permits = permits,
            DelayMarker = permits == 1 ? ByteString.CopyFromUtf8("delay") : ByteString.Empty,
            IsTry = !hasSession && world.Random.Next(4) == 0,
            Fence = hasSession ? ByteString.CopyFromUtf8($"fence/{attempt}") : ByteString.Empty,
        };
        (Stage, Token, _beganAt, _isDirect) = (LockStage.Entering, 0, Store.Revision, false);
        Ticket = process is null ? null : new LockTicket(new() { Acquire = _request });
        if (Ticket is null)
        {
            ContinueDirectly();
        }
        else
        {
            process!.Client.Begin(Ticket);
        }
    }

    private void ContinueDirectly()
    {
        _isDirect = true;
        if (Stage == LockStage.Releasing)
        {
            Store.Delete(key => key.Key == _request.Key && key.CreateRevision == Token);
            End(revokes: false);
        }
        else if (Token != 0)
        {
            Stage = Stage == LockStage.Entering ? LockStage.Waiting : Stage;
        }
        else if (!Store.HasLease(_request.LeaseId) || (Store.Find(_request.Key) is null && Store.Find(_request.Fence) is not null))
        {
            End(revokes: true);
        }
        else
        {
            var existing = Store.Find(_request.Key);
            Assert.True(existing is null || existing.Value == _request.Value, "An earlier acquisition has left its key.");
            (Stage, Token) = (LockStage.Waiting, existing?.CreateRevision ?? Store.Put(_request.Key, _request.Value, _request.LeaseId));
            if (hasSession && Ticket!.MayArriveLate)
            {
                Store.Put(_request.Fence, ByteString.Empty, _request.LeaseId);
            }
        }
    }

    private void End(bool revokes)
    {
        Stage = LockStage.Ended;
        if (hasSession)
        {
            return;
        }

        if (revokes || Ticket is not { MayArriveLate: false })
        {
            Store.Revoke(_request.LeaseId);
        }
        else
        {
            process!.SpareLeases.Push(_request.LeaseId);
        }
    }
}
