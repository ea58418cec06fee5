using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>Finds out why a lock or a leadership was lost, in the words of its timeline. Only a loss causes a request.</summary>
internal static partial class LossReasons
{
    private const string Expired = "expired: its lease was not renewed";

    /// <summary>An exception waits for the reason, so the time is short.</summary>
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Returns the reason. Without a timeline, it is what the session knows. Never throws.</summary>
    public static async Task<string> FindAsync(CoordinationNamespace store, OwnedKey holder, LeaseSession session)
    {
        using var limit = new CancellationTokenSource(LookupTimeout);
        try
        {
            if (await store.Leases.FindAbnormalEndAsync(holder.Key, holder.Revision, limit.Token).ConfigureAwait(false) is { } recorded)
            {
                return recorded;
            }
        }
        catch (Exception failure) when (failure is CoordinationException or OperationCanceledException or ObjectDisposedException)
        {
            // The server is etcd or an earlier release, or does not respond.
        }

        return session.Cause switch
        {
            LeaseLossCause.NotRenewedInTime => Expired,
            LeaseLossCause.GoneAtServer => "its lease expired or was revoked",
            LeaseLossCause.StoreRestored => "the store was restored",
            LeaseLossCause.Disposed => "released",
            _ => "its key was deleted",
        };
    }

    /// <summary>Logs the loss with its reason.</summary>
    public static async Task LogAsync(CoordinationNamespace store, OwnedKey holder, LeaseSession session)
    {
        // A holder that cannot renew cannot ask either.
        var reason = session.Cause == LeaseLossCause.NotRenewedInTime
            ? Expired
            : await FindAsync(store, holder, session).ConfigureAwait(false);
        LogLost(store.LoggerFactory.CreateLogger(typeof(LockHandle).FullName!), holder.Key, holder.Revision, reason);
    }

    [LoggerMessage(7698, LogLevel.Warning, "Lost {Key} with the token {Token} ({Reason}).")]
    private static partial void LogLost(ILogger logger, Key key, long token, string reason);
}
