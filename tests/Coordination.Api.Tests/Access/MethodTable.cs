using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.Etcd.Elections;
using Coordination.Protocol.Etcd.Locks;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Health.V1;
using Grpc.Reflection.V1Alpha;
using Leader = Coordination.Protocol.Etcd.Elections.LeaderKey;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Api.Tests.Access;

/// <summary>
/// Every method of the client port, with a request that a user without permissions must not succeed with. A new method needs a row.
/// </summary>
internal static class MethodTable
{
    /// <summary>A lease to which a key is attached that only root can write.</summary>
    public const long Lease = 4711;

    /// <summary>A key that only root can read and write.</summary>
    public static readonly ByteString Key = ByteString.CopyFromUtf8("secret");

    private const string Queue = "/v1/queues/{name}";
    private const string Claim = Queue + "/claims/{claim_id}";
    private const string Instance = "/v1/services/{name}/instances/{id}";
    private const string Document = "/v1/config/{name}";
    private const string Partition = "/v1/partitions/{partition_id}";
    private const string Name = "secret";

    private static readonly Leader Elected = new() { Name = Key, Key = Key, Rev = 1, Lease = Lease };

    private static readonly LabelValues Values = new() { Values = { "a" } };

    private static readonly AcquireRequest Acquisition = new() { Name = Name, LeaseId = Lease };

    private static readonly ReleaseHoldRequest Release = new() { Name = Name, LeaseId = Lease, FencingToken = 1 };

    /// <summary>Gets the rows by the path of the method.</summary>
    public static IReadOnlyDictionary<string, MethodRow> Rows { get; } =
        Etcd().Concat(Administration()).Concat(Recipes()).Concat(Holders()).Concat(Open()).ToDictionary(static row => row.Method);

    private static IEnumerable<MethodRow> Etcd() =>
    [
        Row(KV.Descriptor, "Range", new RangeRequest { Key = Key }),
        Row(KV.Descriptor, "RangeStream", new RangeRequest { Key = Key }),
        Row(KV.Descriptor, "Put", new PutRequest { Key = Key }),
        Row(Batches.Descriptor, "Write", new WriteBatchRequest(), MethodNeed.User),
        Row(KV.Descriptor, "DeleteRange", new DeleteRangeRequest { Key = Key }),
        Row(KV.Descriptor, "Txn", new TxnRequest { Success = { new RequestOp { RequestPut = new PutRequest { Key = Key } } } }),
        Row(KV.Descriptor, "Compact", new CompactionRequest { Revision = 1 }),
        Row(Watch.Descriptor, "Watch", new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Key } }),
        Row(Protocol.Etcd.Lease.Descriptor, "LeaseGrant", new LeaseGrantRequest { TTL = 60 }, MethodNeed.User),
        Row(Protocol.Etcd.Lease.Descriptor, "LeaseRevoke", new LeaseRevokeRequest { ID = Lease }),
        Row(Protocol.Etcd.Lease.Descriptor, "LeaseKeepAlive", new LeaseKeepAliveRequest { ID = Lease }),
        Row(Protocol.Etcd.Lease.Descriptor, "LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = Lease, Keys = true }),
        Row(Protocol.Etcd.Lease.Descriptor, "LeaseLeases", new LeaseLeasesRequest()),
        Row(Protocol.Etcd.Locks.Lock.Descriptor, "Lock", new LockRequest { Name = Key }),
        Row(Protocol.Etcd.Locks.Lock.Descriptor, "Unlock", new UnlockRequest { Key = Key }),
        Row(Election.Descriptor, "Campaign", new CampaignRequest { Name = Key, Value = Key }),
        Row(Election.Descriptor, "Proclaim", new ProclaimRequest { Leader = Elected, Value = Key }),
        Row(Election.Descriptor, "Leader", new LeaderRequest { Name = Key }),
        Row(Election.Descriptor, "Observe", new LeaderRequest { Name = Key }),
        Row(Election.Descriptor, "Resign", new ResignRequest { Leader = Elected }),
    ];

    private static IEnumerable<MethodRow> Administration() =>
    [
        Row(Protocol.Etcd.Cluster.Descriptor, "MemberList", new MemberListRequest(), MethodNeed.User),
        Row(Protocol.Etcd.Cluster.Descriptor, "MemberAdd", new MemberAddRequest { PeerURLs = { "http://127.0.0.1:1" } }),
        Row(Protocol.Etcd.Cluster.Descriptor, "MemberRemove", new MemberRemoveRequest { ID = 1 }),
        Row(Protocol.Etcd.Cluster.Descriptor, "MemberUpdate", new MemberUpdateRequest { ID = 1, PeerURLs = { "http://127.0.0.1:1" } }),
        Row(Protocol.Etcd.Cluster.Descriptor, "MemberPromote", new MemberPromoteRequest { ID = 1 }),
        Row(Maintenance.Descriptor, "Alarm", new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Deactivate }),
        Row(Maintenance.Descriptor, "Status", new StatusRequest(), MethodNeed.User),
        Row(Maintenance.Descriptor, "Defragment", new DefragmentRequest()),
        Row(Maintenance.Descriptor, "Hash", new HashRequest()),
        Row(Maintenance.Descriptor, "HashKV", new HashKVRequest()),
        Row(Maintenance.Descriptor, "Snapshot", new SnapshotRequest()),
        Row(Maintenance.Descriptor, "MoveLeader", new Protocol.Etcd.MoveLeaderRequest { TargetID = 1 }),
        Row(Maintenance.Descriptor, "Downgrade", new DowngradeRequest { Version = "3.5.0" }),
        Row(Auth.Descriptor, "AuthEnable", new AuthEnableRequest()),
        Row(Auth.Descriptor, "AuthDisable", new AuthDisableRequest()),
        Row(Auth.Descriptor, "AuthStatus", new AuthStatusRequest()),
        Row(Auth.Descriptor, "UserAdd", new AuthUserAddRequest { Name = Name }),
        Row(Auth.Descriptor, "UserGet", new AuthUserGetRequest { Name = "root" }),
        Row(Auth.Descriptor, "UserList", new AuthUserListRequest()),
        Row(Auth.Descriptor, "UserDelete", new AuthUserDeleteRequest { Name = "root" }),
        Row(Auth.Descriptor, "UserChangePassword", new AuthUserChangePasswordRequest { Name = "root", Password = Name }),
        Row(Auth.Descriptor, "UserGrantRole", new AuthUserGrantRoleRequest { User = "root", Role = "root" }),
        Row(Auth.Descriptor, "UserRevokeRole", new AuthUserRevokeRoleRequest { Name = "root", Role = "root" }),
        Row(Auth.Descriptor, "RoleAdd", new AuthRoleAddRequest { Name = Name }),
        Row(Auth.Descriptor, "RoleGet", new AuthRoleGetRequest { Role = "root" }),
        Row(Auth.Descriptor, "RoleList", new AuthRoleListRequest()),
        Row(Auth.Descriptor, "RoleDelete", new AuthRoleDeleteRequest { Role = "root" }),
        Row(Auth.Descriptor, "RoleGrantPermission", new AuthRoleGrantPermissionRequest { Name = "r", Perm = new Permission { Key = Key } }),
        Row(Auth.Descriptor, "RoleRevokePermission", new AuthRoleRevokePermissionRequest { Role = "r", Key = Key }),
        Row(Partitions.Descriptor, "ListPartitions", new ListPartitionsRequest(), MethodNeed.User, "GET /v1/partitions"),
        Row(
            Partitions.Descriptor, "MoveLeader", new V1.MoveLeaderRequest { PartitionId = 1, MemberId = 1 },
            $"POST {Partition}/leader"),
        Row(Partitions.Descriptor, "CreatePartition", new CreatePartitionRequest { Prefix = Key }, "POST /v1/partitions"),
        Row(Partitions.Descriptor, "CheckPartition", new CheckPartitionRequest { Prefix = Key }, "GET /v1/partitions/conflicts"),
        Row(Partitions.Descriptor, "MoveReplica", new MoveReplicaRequest { PartitionId = 1 }, $"POST {Partition}/replicas"),
        Row(Partitions.Descriptor, "CompactPartition", new CompactPartitionRequest { PartitionId = 1 }, $"POST {Partition}/compaction"),
        Row(
            Partitions.Descriptor, "GetSelfCompaction", new GetSelfCompactionRequest(), MethodNeed.User,
            "GET /v1/partitions/self-compaction"),
        Row(Partitions.Descriptor, "ListRoutes", new ListRoutesRequest(), MethodNeed.User, "GET /v1/partitions/routes"),
        Row(Partitions.Descriptor, "RepairPartition", new RepairPartitionRequest { PartitionId = 1 }, $"POST {Partition}/repair"),
        Row(Partitions.Descriptor, "JoinPartition", new JoinPartitionRequest { PartitionId = 1 }, $"POST {Partition}/join"),
        Row(Partitions.Descriptor, "DropPartition", new DropPartitionRequest { PartitionId = 1 }, $"DELETE {Partition}"),
        Row(V1.Audit.Descriptor, "ListEntries", new ListEntriesRequest(), "GET /v1/audit"),
        Row(V1.Timelines.Descriptor, "GetTimeline", new GetTimelineRequest { Name = Name }, "GET /v1/timeline"),
        Row(V1.Timelines.Descriptor, "ListTimelines", new ListTimelinesRequest(), MethodNeed.User, "GET /v1/timelines"),
        Row(Budgets.Descriptor, "ListUsage", new ListUsageRequest(), "GET /v1/applications"),
        Row(
            Budgets.Descriptor, "ListOwnedLeases", new ListOwnedLeasesRequest { Application = "a" },
            "GET /v1/applications/{application}/leases"),
        Row(Trust.Descriptor, "CreateJoinToken", new CreateJoinTokenRequest { TtlSeconds = 60 }),
        Row(Trust.Descriptor, "ListJoinTokens", new ListJoinTokensRequest()),
        Row(Trust.Descriptor, "RevokeJoinToken", new RevokeJoinTokenRequest { Id = "1" }),
        Row(Trust.Descriptor, "GetAuthority", new GetAuthorityRequest(), MethodNeed.User),
        Row(Trust.Descriptor, "RotateAuthority", new RotateAuthorityRequest()),
        Row(Trust.Descriptor, "ExportAuthority", new ExportAuthorityRequest()),
        Row(Trust.Descriptor, "SetClusterAddress", new SetClusterAddressRequest()),
        Row(Trust.Descriptor, "ListSettings", new ListSettingsRequest()),
        Row(Trust.Descriptor, "Join", new JoinRequest { Id = "1", Name = Name }, MethodNeed.JoinToken),
        Row(Trust.Descriptor, "JoinProxy", new JoinProxyRequest { Id = "1", User = Name }, MethodNeed.JoinToken),
        Row(Folders.Descriptor, "ListFolder", new ListFolderRequest { Prefix = Key }, "GET /v1/keys"),
        Row(Folders.Descriptor, "ListParts", new ListPartsRequest(), MethodNeed.User, "GET /v1/keys/parts"),
        Row(Folders.Descriptor, "GetRevisions", new GetRevisionsRequest { Key = Key }, "GET /v1/keys/revisions"),
    ];

    private static IEnumerable<MethodRow> Recipes() =>
    [
        Row(Services.Descriptor, "Register", new RegisterRequest { Name = Name, Id = "1", Address = "a", Port = 1 }, $"PUT {Instance}"),
        Row(Services.Descriptor, "Heartbeat", new HeartbeatRequest { Name = Name, Id = "1" }, $"POST {Instance}/heartbeat"),
        Row(Services.Descriptor, "Drain", new DrainRequest { Name = Name, Id = "1" }, $"POST {Instance}/drain"),
        Row(
            Services.Descriptor, "UpdateInstance", new UpdateInstanceRequest { Name = Name, Id = "1", Weight = 1 },
            $"POST {Instance}/update"),
        Row(Services.Descriptor, "Deregister", new DeregisterRequest { Name = Name, Id = "1" }, $"DELETE {Instance}"),
        Row(Services.Descriptor, "GetInstance", new GetInstanceRequest { Name = Name, Id = "1" }, $"GET {Instance}"),
        Row(Services.Descriptor, "Query", new QueryRequest { Name = Name }, "GET /v1/services/{name}"),
        Row(Services.Descriptor, "ListNames", new ListNamesRequest(), "GET /v1/services"),
        Row(Services.Descriptor, "Watch", new QueryRequest { Name = Name }, "GET /v1/services/{name}/watch"),
        Row(Queues.Descriptor, "Enqueue", new EnqueueRequest { Name = Name, Text = "t" }, $"POST {Queue}/messages"),
        Row(Queues.Descriptor, "Claim", new ClaimRequest { Name = Name }, $"POST {Queue}/claims"),
        Row(Queues.Descriptor, "Acknowledge", new AcknowledgeRequest { Name = Name, ClaimId = "1-1-1" }, $"DELETE {Claim}"),
        Row(Queues.Descriptor, "Release", new ReleaseRequest { Name = Name, ClaimId = "1-1-1" }, $"POST {Claim}/release"),
        Row(Queues.Descriptor, "Extend", new ExtendRequest { Name = Name, ClaimId = "1-1-1" }, $"POST {Claim}/extend"),
        Row(Queues.Descriptor, "GiveUp", new GiveUpRequest { Name = Name, ClaimId = "1-1-1" }, $"POST {Claim}/give-up"),
        Row(Queues.Descriptor, "Count", new CountRequest { Name = Name }, $"GET {Queue}"),
        Row(Queues.Descriptor, "ListQueues", new ListQueuesRequest(), "GET /v1/queues"),
        Row(Queues.Descriptor, "ListMessages", new ListMessagesRequest { Name = Name }, $"GET {Queue}/messages"),
        Row(Queues.Descriptor, "RequeueAll", new RequeueAllRequest { Name = Name }, $"POST {Queue}/requeue"),
        Row(Queues.Descriptor, "ListDeadLetters", new ListDeadLettersRequest { Name = Name }, $"GET {Queue}/dead-letters"),
        Row(
            Queues.Descriptor, "Requeue", new RequeueRequest { Name = Name, Sequence = 1 },
            $"POST {Queue}/dead-letters/{{sequence}}/requeue"),
        Row(
            Queues.Descriptor, "DeleteDeadLetter", new DeleteDeadLetterRequest { Name = Name, Sequence = 1 },
            $"DELETE {Queue}/dead-letters/{{sequence}}"),
        Row(V1.Configuration.Descriptor, "PutDocument", new PutDocumentRequest { Name = Name, Text = "t" }, $"PUT {Document}"),
        Row(V1.Configuration.Descriptor, "GetDocument", new GetDocumentRequest { Name = Name }, $"GET {Document}"),
        Row(V1.Configuration.Descriptor, "GetHistory", new GetHistoryRequest { Name = Name }, $"GET {Document}/history"),
        Row(V1.Configuration.Descriptor, "Rollback", new RollbackRequest { Name = Name, Version = 1 }, $"POST {Document}/rollback"),
        Row(
            V1.Configuration.Descriptor, "SetGrayRelease",
            new SetGrayReleaseRequest { Name = Name, Text = "t", Labels = { ["l"] = Values } },
            $"PUT {Document}/gray"),
        Row(
            V1.Configuration.Descriptor, "PromoteGrayRelease", new PromoteGrayReleaseRequest { Name = Name },
            $"POST {Document}/gray/promote"),
        Row(V1.Configuration.Descriptor, "ClearGrayRelease", new ClearGrayReleaseRequest { Name = Name }, $"DELETE {Document}/gray"),
        Row(V1.Configuration.Descriptor, "ExplainRoute", new ExplainRouteRequest { Name = Name, Url = "/" }, $"POST {Document}/explain"),
        Row(V1.Configuration.Descriptor, "WatchDocument", new GetDocumentRequest { Name = Name }, $"GET {Document}/watch"),
    ];

    private static IEnumerable<MethodRow> Holders() =>
    [
        Row(Sessions.Descriptor, "OpenSession", new OpenSessionRequest(), MethodNeed.User, "POST /v1/sessions"),
        Row(Sessions.Descriptor, "RenewSession", new SessionRequest { LeaseId = Lease }, "POST /v1/sessions/{lease_id}/renew"),
        Row(Sessions.Descriptor, "EndSession", new SessionRequest { LeaseId = Lease }, "DELETE /v1/sessions/{lease_id}"),
        Row(LockStreams.Descriptor, "Attach", new LockStreamRequest(), MethodNeed.User),
        Row(Locks.Descriptor, "AcquireLock", Acquisition, "POST /v1/locks/{name}/acquire"),
        Row(Locks.Descriptor, "ReleaseLock", Release, "POST /v1/locks/{name}/release"),
        Row(Locks.Descriptor, "GetHolder", new GetHolderRequest { Name = Name }, "GET /v1/locks/{name}"),
        Row(Elections.Descriptor, "Campaign", Acquisition, "POST /v1/elections/{name}/campaign"),
        Row(Elections.Descriptor, "Resign", Release, "POST /v1/elections/{name}/resign"),
        Row(Elections.Descriptor, "GetLeader", new GetHolderRequest { Name = Name }, "GET /v1/elections/{name}"),
    ];

    /// <summary>Methods that need no user: signing in, and those for load balancers and tools, which return no data of the store.</summary>
    private static IEnumerable<MethodRow> Open() =>
    [
        Row(Auth.Descriptor, "Authenticate", new AuthenticateRequest { Name = "root", Password = Users.Password }, MethodNeed.Nothing),
        Row(Health.Descriptor, "Check", new HealthCheckRequest(), MethodNeed.Nothing),
        Row(Health.Descriptor, "Watch", new HealthCheckRequest(), MethodNeed.Nothing),
        Row(ServerReflection.Descriptor, "ServerReflectionInfo", new ServerReflectionRequest { ListServices = "" }, MethodNeed.Nothing),
    ];

    private static MethodRow Row(ServiceDescriptor service, string method, IMessage request, string route) =>
        Row(service, method, request, MethodNeed.Permission, route);

    private static MethodRow Row(
        ServiceDescriptor service, string method, IMessage request, MethodNeed need = MethodNeed.Permission, string? route = null) =>
        new($"/{service.FullName}/{service.FindMethodByName(method).Name}", request, need, route);
}
