using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Coordination.Recipes;

/// <summary>
/// Stores the trace that a message belongs to in a key next to it, so that consumers of any release and language see the same message. The
/// key has the text of the headers <c>traceparent</c> and <c>tracestate</c>, one per line. It is attached to a lease of the sender, which
/// deletes it after a day: consumers of older releases leave it behind. Thread-safe.
/// </summary>
internal static class MessageTraces
{
    private static readonly TimeSpan LeaseLife = TimeSpan.FromDays(2);
    private static readonly TimeSpan LeaseUse = TimeSpan.FromDays(1);

    private static readonly ConditionalWeakTable<object, LeaseInUse> Leases = [];

    /// <summary>Returns the write that stores the current trace; null if there is none, or if it is not recorded.</summary>
    public static async ValueTask<Func<Key, Operation>?> CreateWriteAsync(
        CoordinationNamespace store, TimeProvider time, CancellationToken cancellationToken)
    {
        if (Activity.Current is not { Recorded: true, IdFormat: ActivityIdFormat.W3C, Id: { } id } activity)
        {
            return null;
        }

        if (!Leases.TryGetValue(store.ClientIdentity, out var lease) || time.GetElapsedTime(lease.GrantedAt) >= LeaseUse)
        {
            try
            {
                var grantedAt = time.GetTimestamp();
                var granted = await store.Leases.GrantAsync(LeaseLife, cancellationToken: cancellationToken).ConfigureAwait(false);
                lease = new LeaseInUse(granted.Id, grantedAt);
                Leases.AddOrUpdate(store.ClientIdentity, lease);
            }
            catch (CoordinationException)
            {
                // A message without its trace is better than none.
                return null;
            }
        }

        Value text = activity.TraceStateString is { Length: > 0 } state ? $"{id}\n{state}" : id;
        return key => Operation.Put(key, text, new PutOptions { Lease = lease.Id });
    }

    /// <summary>Forgets the lease, because it does not exist any more.</summary>
    public static void ForgetLease(CoordinationNamespace store) => Leases.Remove(store.ClientIdentity);

    /// <summary>Returns the trace; the default value if there is none.</summary>
    public static ActivityContext Parse(KeyValue? trace)
    {
        var lines = trace?.Value.ToString().Split('\n', 2) ?? [];
        return lines is [var id, ..] && ActivityContext.TryParse(id, lines.ElementAtOrDefault(1), isRemote: true, out var context)
            ? context
            : default;
    }

    private sealed record LeaseInUse(LeaseId Id, long GrantedAt);
}
