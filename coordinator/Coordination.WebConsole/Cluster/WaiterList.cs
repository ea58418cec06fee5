using Coordination.WebConsole.Api;
using Coordination.WebConsole.Keys;
using Coordination.WebConsole.Sessions;

namespace Coordination.WebConsole.Cluster;

/// <summary>The first locks or elections below their usual prefix.</summary>
/// <param name="Queues">The processes of each, in their order.</param>
/// <param name="HasMore">Whether there are more keys than were read.</param>
internal sealed record WaiterList(IReadOnlyList<IReadOnlyList<Waiter>> Queues, bool HasMore)
{
    public const string Locks = "locks/";
    public const string Elections = "elections/";

    /// <summary>Returns null if the user may not read the prefix.</summary>
    public static async Task<WaiterList?> FindAsync(EtcdApi etcd, Session session, string prefix, int keysMax, CancellationToken token)
    {
        if (!session.CanRead(KeyRange.Prefix(prefix)))
        {
            return null;
        }

        var found = await etcd.RangeAsync(KeyRange.Prefix(prefix), keysMax, cancellationToken: token);
        var queues = Waiter.Group([.. found.Kvs.Select(static key => key.ToStored())], hasProposals: prefix == Elections);

        // Keys are sorted by name, so a queue that was cut off can lack its holder.
        var last = found.More ? KeyText.Write(found.Kvs[^1].Key) : string.Empty;
        return new WaiterList([.. queues.Where(queue => !last.StartsWith($"{queue[0].Queue}/", StringComparison.Ordinal))], found.More);
    }

    /// <summary>Returns the name of a lock or election without its usual prefix.</summary>
    public static string NameOf(IReadOnlyList<Waiter> queue) => queue[0].Queue.Split('/', 2)[^1];

    /// <summary>Describes the process that holds a lock, and how many wait for it.</summary>
    public static string Describe(IReadOnlyList<Waiter> queue) =>
        (queue[0].Description is { } holder ? $"{holder.Process} on {holder.Host}" : $"lease {queue[0].Key.Lease:x}")
        + (queue.Count > 1 ? $", {queue.Count - 1} waiting" : string.Empty);

    /// <summary>Returns the address of the page that shows a lock or election.</summary>
    public static string PageOf(IReadOnlyList<Waiter> queue) =>
        $"{queue[0].Queue.Split('/')[0]}?prefix={Uri.EscapeDataString(queue[0].Queue)}";
}
