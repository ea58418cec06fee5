using Coordination.Client;
using Coordination.Recipes;
using Coordination.Replication.Waiting;
using Grpc.Core;
using KeyState = Coordination.StateMachine.Mvcc.KeyState;

namespace Coordination.Api.Locking.Waiters;

/// <summary>
/// Finds the states of an operation with reads and watches, as a client of etcd does (<see cref="WaiterQueue"/>). It serves partitions
/// without a replica on this member. The stream calls it, and the wait runs on the thread pool.
/// </summary>
/// <param name="store">The store, with the permissions of the stream's user.</param>
/// <param name="operation">The operation.</param>
internal sealed class FallbackWait(CoordinationNamespace store, WaitingOperation operation) : IDisposable
{
    /// <summary>An estimate of its memory, with its watch.</summary>
    public const int Bytes = 8192;

    private readonly CancellationTokenSource _ended = new();
    private readonly OwnedKey _waiter = new(operation.Key, operation.Token);
    private readonly QueueRules? _rules = operation.Queue;

    /// <summary>The state that the stream has not taken yet, or the <see cref="Status"/> of a failure.</summary>
    private object? _news;

    /// <summary>Gets the revision at which it began, or that of the last state that was taken.</summary>
    public long Revision { get; private set; } = operation.Revision;

    /// <param name="isQueued">Whether the client already knows that it waits.</param>
    public void Start(bool isQueued)
    {
        // The watches of a user's streams share a call, which must not belong to the first of them.
        using (ExecutionContext.SuppressFlow())
        {
            _ = RunAsync(isQueued, _ended.Token);
        }
    }

    /// <summary>Returns the newest state; null if it was returned before.</summary>
    /// <exception cref="RpcException">The wait has failed.</exception>
    public WaiterState? Take()
    {
        var news = Interlocked.Exchange(ref _news, null);
        var state = news is Status failure ? throw new RpcException(failure) : (WaiterState?)news;
        Revision = Math.Max(Revision, state?.Revision ?? 0);
        return state;
    }

    /// <summary>Ends the wait on the thread pool. The token source has no timer, and so needs no disposal.</summary>
    public void Dispose() => _ = _ended.CancelAsync();

    private async Task RunAsync(bool isQueued, CancellationToken ended)
    {
        try
        {
            // Only the first waiters of a queue watch it, and read it again with each heartbeat.
            using (var local = _rules is null || _waiter.Revision == 0 ? null : EnterLocally(_rules))
            {
                await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
                if (_rules is not null && local is null)
                {
                    Report(new WaiterState(0, default, await QueueOf(_rules).HasRoomAsync(ended).ConfigureAwait(false)));
                    return;
                }

                await (local is null ? Task.CompletedTask : WaitForTurnAsync(local.Turn, isQueued, ended)).ConfigureAwait(false);
            }

            await FollowKeyAsync(ended).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            // The operation fails, and its client repeats it. After the disposal, nothing takes the status.
            Report((failure.InnerException as RpcException)?.Status ?? EtcdErrors.TimedOut);
        }
    }

    private LocalWaiters.Position EnterLocally(QueueRules rules) =>
        LocalWaiters.Enter(store, ((Key)rules.Keys.Start, rules.Permits, rules.IsWaiterName), rules.Permits, _waiter.Revision);

    private WaiterQueue QueueOf(QueueRules rules) =>
        new(store, KeyRange.Prefix(rules.Keys.Start), rules.Permits, rules.DelayMarker) { CountsAllKeys = rules.IsWaiterName is null };

    private async Task WaitForTurnAsync(Task localTurn, bool isQueued, CancellationToken ended)
    {
        var queue = QueueOf(_rules!);
        var own = new KeyState(_waiter.Revision, _waiter.Revision, ((Acquisition)operation).Request.LeaseId);
        try
        {
            var status = isQueued ? default : await queue.GetStatusAsync(_waiter, ended).ConfigureAwait(false);
            if (!status.IsAtHead)
            {
                Report(new WaiterState(status.Revision, own));
                await localTurn.WaitAsync(ended).ConfigureAwait(false);
                status = await queue.WaitForHeadAsync(_waiter, ended).ConfigureAwait(false);
            }

            Report(new WaiterState(status.Revision, own, HasTurn: true, IsDelayed: status.DelayMarker is not null));
        }
        catch (LockLostException)
        {
            // The read of the key shows whether it was deleted, or has only lost its lease.
        }
    }

    private async Task FollowKeyAsync(CancellationToken ended)
    {
        while (true)
        {
            var read = await Retry.UntilAnsweredAsync(token => store.KeyValues.GetAsync(_waiter.Key, cancellationToken: token), ended)
                .ConfigureAwait(false);
            var key = read.KeyValue is { } found ? new KeyState(found.CreateRevision, found.ModRevision, found.Lease.Value) : default;

            // A holder's key must not replace a grant that the stream has not taken yet.
            if (!_waiter.IsHeldIn(read.KeyValue))
            {
                Report(new WaiterState(read.Revision, key));
            }

            await KeyWait.UntilAsync(store, _waiter.Key, static _ => true, ended, read.Revision).ConfigureAwait(false);
        }
    }

    private void Report(object news)
    {
        if (Interlocked.Exchange(ref _news, news) is null && !_ended.IsCancellationRequested)
        {
            operation.Wake();
        }
    }
}
