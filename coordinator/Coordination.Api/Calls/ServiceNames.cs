namespace Coordination.Api.Calls;

/// <summary>
/// The names of the gRPC services in the protocol. The generated descriptors have them, too, but reading one at the start would take the
/// time to parse all protocol definitions.
/// </summary>
internal static class ServiceNames
{
    public const string KeyValues = "etcdserverpb.KV";
    public const string Watches = "etcdserverpb.Watch";
    public const string Leases = "etcdserverpb.Lease";
    public const string Cluster = "etcdserverpb.Cluster";
    public const string Maintenance = "etcdserverpb.Maintenance";
    public const string Auth = "etcdserverpb.Auth";
    public const string Locks = "v3lockpb.Lock";
    public const string Elections = "v3electionpb.Election";
    public const string Partitions = "coordination.v1.Partitions";
    public const string Registry = "coordination.v1.Services";
    public const string Queues = "coordination.v1.Queues";
    public const string Configuration = "coordination.v1.Configuration";
    public const string Audit = "coordination.v1.Audit";
    public const string Folders = "coordination.v1.Folders";
    public const string Batches = "coordination.v1.Batches";
    public const string Sessions = "coordination.v1.Sessions";
    public const string SessionLocks = "coordination.v1.Locks";
    public const string SessionElections = "coordination.v1.Elections";
    public const string LockStreams = "coordination.v1.LockStreams";
    public const string Budgets = "coordination.v1.Budgets";
    public const string Trust = "coordination.v1.Trust";
    public const string Timelines = "coordination.v1.Timelines";
    public const string Health = "grpc.health.v1.Health";
    public const string Reflection = "grpc.reflection.v1alpha.ServerReflection";

    /// <summary>Gets all names.</summary>
    public static IReadOnlyCollection<string> All { get; } =
    [
        KeyValues, Watches, Leases, Cluster, Maintenance, Auth, Locks, Elections, Partitions, Registry, Queues, Configuration, Audit,
        Folders, Batches, Sessions, SessionLocks, SessionElections, LockStreams, Budgets, Trust, Timelines, Health, Reflection,
    ];
}
