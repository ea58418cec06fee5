namespace Coordination.Client;

/// <summary>A unary method of the protocol, or an operation on the lock stream.</summary>
/// <param name="Service">The full name of the service.</param>
/// <param name="Method">The name of the method.</param>
/// <param name="Class">How the client handles failed calls.</param>
internal sealed record Rpc(string Service, string Method, OperationClass Class)
{
    private const string KeyValues = "etcdserverpb.KV";
    private const string Leases = "etcdserverpb.Lease";
    private const string Cluster = "etcdserverpb.Cluster";
    private const string Partitions = "coordination.v1.Partitions";
    private const string LockStreams = "coordination.v1.LockStreams";

    public static Rpc Range { get; } = new(KeyValues, "Range", OperationClass.Repeatable);

    public static Rpc Put { get; } = new(KeyValues, "Put", OperationClass.Write);

    public static Rpc DeleteRange { get; } = new(KeyValues, "DeleteRange", OperationClass.Write);

    public static Rpc Transaction { get; } = new(KeyValues, "Txn", OperationClass.Write);

    /// <summary>Gets the method for transactions that only read.</summary>
    public static Rpc ReadingTransaction { get; } = new(KeyValues, "Txn", OperationClass.Repeatable);

    /// <summary>Gets the method for transactions that write, and that can safely be applied twice.</summary>
    public static Rpc RepeatableTransaction { get; } = new(KeyValues, "Txn", OperationClass.Repeatable) { PrefersLeader = true };

    public static Rpc Compact { get; } = new(KeyValues, "Compact", OperationClass.Write);

    public static Rpc Grant { get; } = new(Leases, "LeaseGrant", OperationClass.Write);

    /// <summary>
    /// Gets the method for leases of sessions. A retry is harmless: a lease whose response was lost is unused and expires.
    /// </summary>
    public static Rpc GrantToSession { get; } = new(Leases, "LeaseGrant", OperationClass.Repeatable);

    /// <summary>Gets the method for a single renewal on its own stream.</summary>
    public static Rpc Renew { get; } = new(Leases, "LeaseKeepAlive", OperationClass.Repeatable);

    public static Rpc Revoke { get; } = new(Leases, "LeaseRevoke", OperationClass.Write);

    public static Rpc TimeToLive { get; } = new(Leases, "LeaseTimeToLive", OperationClass.Repeatable);

    public static Rpc ListLeases { get; } = new(Leases, "LeaseLeases", OperationClass.Repeatable);

    public static Rpc ListMembers { get; } = new(Cluster, "MemberList", OperationClass.Repeatable);

    public static Rpc Status { get; } = new("etcdserverpb.Maintenance", "Status", OperationClass.Repeatable);

    public static Rpc GetSelfCompaction { get; } = new(Partitions, "GetSelfCompaction", OperationClass.Repeatable);

    public static Rpc ListPartitions { get; } = new(Partitions, "ListPartitions", OperationClass.Repeatable);

    public static Rpc CreatePartition { get; } = new(Partitions, "CreatePartition", OperationClass.Write);

    public static Rpc GetTimeline { get; } = new("coordination.v1.Timelines", "GetTimeline", OperationClass.Repeatable);

    public static Rpc Acquire { get; } = new(LockStreams, "Acquire", OperationClass.Repeatable);

    public static Rpc Release { get; } = new(LockStreams, "Release", OperationClass.Repeatable);

    public static Rpc Register { get; } = new(LockStreams, "Register", OperationClass.Repeatable);

    /// <summary>Gets the service and method.</summary>
    public string Name { get; } = $"{Service}/{Method}";

    public bool IsWrite => Class == OperationClass.Write;

    /// <summary>Gets a value that indicates whether <see cref="CoordinationClientOptions.PreferLeader"/> applies.</summary>
    public bool PrefersLeader { get; init; } = Class == OperationClass.Write;
}
