using Coordination.Client;
using Coordination.Ctl.Running;
using Coordination.Recipes;

namespace Coordination.Ctl.Leases;

/// <summary>Like etcdctl, <c>lock</c> and <c>elect</c> wait for all older keys below the name, also for data and nested locks.</summary>
internal static class BlockingKeys
{
    /// <summary>Returns whether a key outside of the queue blocks a name, and prints a warning with that key.</summary>
    public static async Task<bool> WarnAsync(CoordinationNamespace store, string name, RunLog log, CancellationToken cancellationToken)
    {
        Key prefix = $"{name}/";
        try
        {
            await foreach (var page in store.KeyValues.GetPagesAsync(KeyRange.Prefix(prefix), cancellationToken: cancellationToken))
            {
                if (page.KeyValues.FirstOrDefault(key => !WaiterKeys.IsWaiter(prefix, key)) is { } blocking)
                {
                    log.Write($"waiting until the key '{blocking.Key}' is deleted: every older key below '{prefix}' counts as a holder");
                    return true;
                }
            }
        }
        catch (RequestRefusedException)
        {
            // The acquisition decides whether the user may take part.
        }

        return false;
    }
}
