using Coordination.Client;
using Coordination.Ctl.Running;
using Coordination.Recipes;

namespace Coordination.Ctl.Leases;

/// <summary>Like etcdctl, <c>lock</c> and <c>elect</c> wait for all older keys below the name, also for data and nested locks.</summary>
internal static class BlockingKeys
{
    /// <summary>Waits for a lock. Prints a warning if a data key blocks the lock.</summary>
    public static async Task<T> ExplainAsync<T>(CoordinationNamespace store, string name, RunLog log, Func<Task<T>> acquire)
    {
        using var acquired = new CancellationTokenSource();
        var warning = WarnAsync(store, $"{name}/", log, acquired.Token);
        try
        {
            return await acquire();
        }
        finally
        {
            await acquired.CancelAsync();
            await warning;
        }
    }

    private static async Task WarnAsync(CoordinationNamespace store, Key prefix, RunLog log, CancellationToken acquired)
    {
        try
        {
            await foreach (var page in store.KeyValues.GetPagesAsync(KeyRange.Prefix(prefix), cancellationToken: acquired))
            {
                if (page.KeyValues.FirstOrDefault(key => !WaiterKeys.IsWaiter(prefix, key)) is { } blocking)
                {
                    log.Write($"waiting until the key '{blocking.Key}' is deleted: every older key below '{prefix}' counts as a holder");
                    return;
                }
            }
        }
        catch (Exception failure) when (failure is CoordinationException or OperationCanceledException)
        {
            // The wait is over, or the acquisition reports the failure.
        }
    }
}
