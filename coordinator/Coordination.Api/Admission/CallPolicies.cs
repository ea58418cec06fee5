using Coordination.Api.Calls;
using static Coordination.Api.Admission.Payload;
using static Coordination.Partitioning.Memory.Priority;

namespace Coordination.Api.Admission;

/// <summary>The table of all entry points. A method has the same row in gRPC, in HTTP and in grain calls.</summary>
internal static class CallPolicies
{
    public static readonly CallPolicy Probe = new(Urgent);

    public static readonly CallPolicy Metrics = new(High);

    public static readonly CallPolicy SessionSocket = new(Urgent) { IsRenewal = true };

    /// <summary>Calls of the member itself, or of the application that hosts it. They include the membership of its silo.</summary>
    public static readonly CallPolicy OwnProcess = new(Urgent, Bytes);

    public static readonly CallPolicy V2 = new(Normal) { Wait = ("wait", Cost.RecipeWaitBytes) };

    public static readonly CallPolicy ConsulValues = new(Normal) { Wait = ("index", Cost.WaitBytes) };

    /// <summary>The lists, and the catalog and sessions of Consul's API.</summary>
    public static readonly CallPolicy Discovery = ConsulValues with { Payload = StoredText };

    public static readonly CallPolicy ConsulRenewal = new(Urgent, StoredText);

    /// <summary>The console's files, diagnostics, and unknown paths.</summary>
    public static readonly CallPolicy Other = new(Bulk);

    /// <summary>Returns the policy of a method by its gRPC path.</summary>
    public static CallPolicy Of(string path) => path.Split('/')[1..] switch
    {
        [ServiceNames.KeyValues, "Range"] => new(Normal, Payload.Range),
        [ServiceNames.KeyValues, "Put"] => new(Normal, Put),
        [ServiceNames.KeyValues, "RangeStream"] => new(Bulk, Bytes),
        [ServiceNames.KeyValues, "Compact"] => new(High, Bytes),
        [ServiceNames.KeyValues or ServiceNames.Batches or ServiceNames.Watches, _] => new(Normal, Bytes),

        [ServiceNames.Leases, "LeaseKeepAlive"] => new(Urgent, Bytes) { IsRenewal = true },
        [ServiceNames.Leases, "LeaseLeases"] => new(Bulk, Bytes),
        [ServiceNames.Leases, "LeaseTimeToLive"] => new(Normal, Bytes),
        [ServiceNames.Leases, _] => new(High, Bytes),

        [ServiceNames.LockStreams, _] or [ServiceNames.Sessions, "RenewSession"] => new(Urgent),
        [ServiceNames.Elections, "Leader" or "Observe"] => new(Normal),
        [ServiceNames.SessionLocks, "GetHolder"] or [ServiceNames.SessionElections, "GetLeader"] => new(Normal),
        [ServiceNames.Locks or ServiceNames.Elections, _] => new(High),
        [ServiceNames.Sessions or ServiceNames.SessionLocks or ServiceNames.SessionElections, _] => new(High),

        [ServiceNames.Registry, "Heartbeat"] => new(Urgent, StoredText),
        [ServiceNames.Registry, _] => new(Normal, StoredText),

        [ServiceNames.Queues, "Extend"] => new(Urgent),
        [ServiceNames.Queues, "ListQueues" or "ListMessages" or "ListDeadLetters" or "RequeueAll"] => new(Bulk),
        [ServiceNames.Queues, _] => new(Normal),

        [ServiceNames.Configuration, "SetGrayRelease"] => new(Normal, StoredText),
        [ServiceNames.Configuration, "GetHistory" or "ExplainRoute"] => new(Bulk),
        [ServiceNames.Configuration, _] => new(Normal),

        [ServiceNames.Maintenance, "Hash" or "HashKV"] => new(Bulk, Bytes),
        [ServiceNames.Maintenance or ServiceNames.Cluster or ServiceNames.Auth, _] => new(High, Bytes),
        [ServiceNames.Partitions or ServiceNames.Budgets or ServiceNames.Trust, _] => new(High),

        [ServiceNames.Health, "Check"] => Probe,
        [ServiceNames.Folders, "ListFolder"] or [ServiceNames.Audit or ServiceNames.Timelines or ServiceNames.Reflection, _] => new(Bulk),
        [ServiceNames.Health or ServiceNames.Folders, _] => new(Normal),
        _ => throw new ArgumentException($"{path} needs a row in the table of policies.", nameof(path)),
    };
}
