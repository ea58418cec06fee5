using System.Collections.Concurrent;
using Coordination.Api.Requests;
using Coordination.Applications;
using Coordination.Partitioning.Requests;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Applications;
using Coordination.StateMachine.Commands;

namespace Coordination.Api.Applications;

/// <summary>
/// Checks the budgets <c>bytes</c> and <c>history</c> before this member proposes a write to any partition, as it checks the quota. It
/// counts the applied writes of all members, and its own pending ones. Writes without a put always pass. Thread-safe.
/// </summary>
internal sealed class ByteBudgets(ApplicationReplicas replicas, ApplicationAccounts accounts, RecentWrites recent)
{
    /// <summary>Each part of the <see cref="Reserve"/> is the budget divided by this number.</summary>
    private const int ReserveDivisor = 4;

    private readonly ConcurrentDictionary<string, PendingWrites> _writes = new(concurrencyLevel: 1, capacity: 1, StringComparer.Ordinal);

    /// <summary>Admits a write. The caller disposes the result when the write has ended; it is null if nothing is counted.</summary>
    /// <param name="caller">The user.</param>
    /// <param name="operation">The write.</param>
    /// <param name="partition">The partition of the write.</param>
    /// <exception cref="RefusedException">A budget is used up.</exception>
    public async ValueTask<IDisposable?> AdmitAsync(CommandCaller? caller, Operation operation, LocalPartition partition)
    {
        if (accounts.FindApplication(caller?.User) is not { } application
            || (application.FindLimit(BudgetKind.Bytes) is null && application.FindLimit(BudgetKind.History) is null)
            || WriteSize.Of(operation, partition.Replica.View, application) is not { Written: > 0 } size)
        {
            return null;
        }

        if (size.Largest >= BulkWrites.BytesMin && application.FindLimit(BudgetKind.History) is { } historyMax)
        {
            await accounts.Get(application).Bulk.WaitAsync(size.Written, historyMax).ConfigureAwait(false);
            size = WriteSize.Of(operation, partition.Replica.View, application);
        }

        var writes = _writes.TryGetValue(application.Name, out var known)
            ? known
            : _writes.GetOrAdd(application.Name, new PendingWrites(new StoredBytesMeter(replicas, accounts, application.Name)));
        return TryAdmit(writes, application, size, isFresh: false, out _)
            ?? await AdmitMeasuredAsync(writes, caller!.User, operation, partition).ConfigureAwait(false);
    }

    private static long WithReserve(long limit, WriteSize size) =>
        limit + Math.Min(limit / ReserveDivisor * (int)size.Reserve, long.MaxValue - limit);

    /// <summary>Decides with the partition's acknowledged deletions and compactions. The wait also slows a flood.</summary>
    private async ValueTask<IDisposable?> AdmitMeasuredAsync(
        PendingWrites writes, string user, Operation operation, LocalPartition partition)
    {
        await partition.ReadAsync().ConfigureAwait(false);
        await writes.Meter.MeasureAsync().ConfigureAwait(false);
        if (accounts.FindApplication(user) is not { } application)
        {
            return null;
        }

        var size = WriteSize.Of(operation, partition.Replica.View, application);
        return TryAdmit(writes, application, size, isFresh: true, out var budget) ?? throw new RefusedException(
            accounts.Get(application).Refuse(budget, budget.Kind == BudgetKind.Bytes ? "delete keys" : recent.Remedy));
    }

    private Permit? TryAdmit(PendingWrites writes, StoredApplication application, WriteSize size, bool isFresh, out Budget exceeded)
    {
        var permit = new Permit(writes, size);
        lock (writes.Lock)
        {
            // What other applications have stored in shared keys must not keep this one from taking a lock or draining a queue.
            var usesSharedBudget = size is { IsShared: true, Reserve: not Reserve.None };
            if (size.Growth > 0 && application.FindLimit(BudgetKind.Bytes) is { } bytesMax
                && (Exceeds(bytesMax, withShared: size.IsShared && !usesSharedBudget)
                    || (usesSharedBudget && application.SharedBytesMax is { } sum && Exceeds(sum, withShared: true))))
            {
                exceeded = new Budget(BudgetKind.Bytes, bytesMax);
                return null;
            }

            if (application.FindLimit(BudgetKind.History) is { } historyMax
                && recent.Count(application) + writes.Written + size.Written > WithReserve(historyMax, size))
            {
                exceeded = new Budget(BudgetKind.History, historyMax);
                return null;
            }

            (writes.Written, writes.Growth, exceeded) = (writes.Written + size.Written, writes.Growth + size.Growth, default);
            return permit;
        }

        bool Exceeds(long limit, bool withShared) => writes.Meter.Estimate(application, withShared, isFresh) is not { } stored
            || stored + writes.Growth + size.Growth > WithReserve(limit, size);
    }

    /// <summary>The pending writes of one application.</summary>
    private sealed class PendingWrites(StoredBytesMeter meter)
    {
        public Lock Lock { get; } = new();

        public StoredBytesMeter Meter => meter;

        public long Written { get; set; }

        public long Growth { get; set; }
    }

    private sealed class Permit(PendingWrites writes, WriteSize size) : IDisposable
    {
        public void Dispose()
        {
            lock (writes.Lock)
            {
                (writes.Written, writes.Growth) = (writes.Written - size.Written, writes.Growth - size.Growth);
            }
        }
    }
}
