using System.Text;
using Coordination.Api.Tests.Access;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.Etcd.Elections;
using Coordination.Protocol.Etcd.Locks;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using static Coordination.Api.Tests.Requests.ShortRequests;

namespace Coordination.Api.Tests.Admission;

/// <summary>Every RPC at its worst, and the worst requests of the other APIs. A new RPC needs a row.</summary>
internal static class WorstRequests
{
    public const string TooMany = "too many requests";
    public const string NoWatches = "no memory for more watches";

    private const string Served = GreedyClient.Served;
    private const string TooLarge = "too large";
    private const string TooMuchWork = "examines too many keys";

    private static readonly string LargeText = new('x', WorstData.Megabyte);
    private static readonly string EscapedText = new('<', WorstData.Megabyte / 4);

    private static readonly byte[] Renewals =
        [.. Enumerable.Repeat(Load.Frame(new LeaseKeepAliveRequest { ID = WorstData.LeaseWithKeys }), 128).SelectMany(static one => one)];

    /// <summary>The header of a message that announces 2 GiB.</summary>
    private static readonly byte[] EndlessMessage = [0, 0x7F, 0xFF, 0xFF, 0xFF];

    /// <summary>A message without its last byte.</summary>
    private static readonly byte[] UnfinishedMessage = Load.Frame(new byte[WorstData.Megabyte])[..^1];

    /// <summary>The methods that neither wait nor return much, so that their worst request is a large one.</summary>
    private static readonly string[] BoundedByRequest =
    [
        "KV/Compact", "Lease/LeaseGrant,LeaseRevoke", "Lock/Unlock", "Election/Proclaim,Resign",
        "Cluster/MemberList,MemberAdd,MemberRemove,MemberUpdate,MemberPromote", "Maintenance/Alarm,Status,Defragment,MoveLeader,Downgrade",
        "Auth/AuthEnable,AuthDisable,AuthStatus,Authenticate,UserAdd,UserGet,UserList,UserDelete,UserChangePassword,UserGrantRole",
        "Auth/UserRevokeRole,RoleAdd,RoleGet,RoleList,RoleDelete,RoleGrantPermission,RoleRevokePermission",
        "Partitions/ListPartitions,MoveLeader,CreatePartition,CheckPartition,MoveReplica,CompactPartition,GetSelfCompaction,ListRoutes",
        "Partitions/RepairPartition,JoinPartition,DropPartition", "Audit/ListEntries", "Folders/ListParts,GetRevisions", "Health/Check",
        "Services/Heartbeat,Drain,UpdateInstance,Deregister", "Configuration/Rollback,SetGrayRelease,PromoteGrayRelease,ClearGrayRelease",
        "Queues/Acknowledge,Release,Extend,GiveUp,Count,ListQueues,RequeueAll,Requeue,DeleteDeadLetter",
        "Sessions/OpenSession,RenewSession,EndSession", "Locks/ReleaseLock", "Elections/Resign", "Budgets/ListUsage,ListOwnedLeases",
        "Trust/CreateJoinToken,ListJoinTokens,RevokeJoinToken,GetAuthority,RotateAuthority,Join,JoinProxy",
        "Trust/ExportAuthority,SetClusterAddress,ListSettings", "Timelines/GetTimeline,ListTimelines",
    ];

    public static IEnumerable<Load> Rows =>
        Reads().Concat(Writes()).Concat(Streams()).Concat(Recipes()).Concat(Http()).Concat(Large()).Concat(Escapes());

    private static IEnumerable<Load> Reads() =>
    [
        Call("KV/Range", 16, new RangeRequest(All("big/")) { MinModRevision = 1 }, TooLarge),
        Call("KV/Range", 16, All("big/"), Served),
        Call("KV/Range", 16, All("big/"), Served) with { Manner = Manner.Stalls },
        Call("KV/Range", 6, All("big/", limit: 25), Served),
        Call("KV/Range", 200, new RangeRequest { Key = Key("big/00") }, Served) with { Manner = Manner.Stalls },
        Call("KV/Range", 16, new RangeRequest(All("big/", limit: 1)) { SortTarget = RangeRequest.Types.SortTarget.Value }, TooLarge),
        Call("KV/Range", 4, new RangeRequest(All("many/")) { SortTarget = RangeRequest.Types.SortTarget.Mod }, Served),
        Call("KV/Range", 300, new RangeRequest(All("many/1", limit: 1)) { SortTarget = RangeRequest.Types.SortTarget.Mod }, Served),
        Call("KV/RangeStream", 1, All("big/"), Served),
        Call("KV/Txn", 1, Always([.. Enumerable.Repeat(new RequestOp { RequestRange = All("big/", limit: 1) }, 128)]), TooLarge),
        Call("KV/Txn", 1, Comparing(128, Range("a")), Served),
        Call("Lease/LeaseLeases", 200, new LeaseLeasesRequest(), "permission denied"),
        Call("Lease/LeaseLeases", 200, new LeaseLeasesRequest(), Served) with { IsOfRoot = true },
        Call("Lease/LeaseTimeToLive", 100, new LeaseTimeToLiveRequest { ID = WorstData.LeaseWithKeys, Keys = true }, Served),
        Call("Folders/ListFolder", 4, new ListFolderRequest { Prefix = Key("many/"), Contains = "absent" }, Served),
        Call("Maintenance/Hash", 2, new HashRequest(), Served) with { IsOfRoot = true },
        Call("Maintenance/HashKV", 2, new HashKVRequest(), Served) with { IsOfRoot = true },
        Call("Maintenance/Snapshot", 50, new SnapshotRequest(), NoWatches) with { IsOfRoot = true, Manner = Manner.Leaks },
    ];

    private static IEnumerable<Load> Writes() =>
    [
        Call("KV/Txn", 40, Comparing(128, Put("a")), TooMuchWork),
        Call("KV/Txn", 16, Comparing(20, Put("a")), Served),
        Call("KV/Txn", 8, Always(Put("a"), new RequestOp { RequestRange = All("big/", limit: 12) }), Served),
        Call("KV/Txn", 4, new TxnRequest { Compare = { Enumerable.Repeat(new Compare(), 1_000_000) } }, TooLarge),
        Call("KV/Txn", 2_000, new TxnRequest { Success = { Put("a"), Times(127, Range("b")) }, Failure = { Times(127, Range("b")) } }, ""),
        Call("KV/Txn", 8, Always([Put("a"), .. Times(40, Nested(Always(Times(40, Nested(Always(Times(40, Range("a"))))))))]), ""),
        Call("KV/Txn", 100, DeepDeletions(), Served),
        Call("KV/Put", 100, new PutRequest { Key = Key("big/79"), Value = Key(LargeText), PrevKv = true }, Served),
        Call("KV/Put", 100, new PutRequest { Key = Key("big/79"), IgnoreValue = true, PrevKv = true }, Served),
        Call("KV/Put", 200, new PutRequest { Key = Key("a"), Value = Key(LargeText) }, TooMany) with { Manner = Manner.NeverEnds },
        Call("KV/Put", 10_000, new PutRequest { Key = Key("a"), Value = Key(LargeText[..5_000]) }, Served) with { OpensConnections = true },
        Call("KV/DeleteRange", 16, new DeleteRangeRequest { Key = Key("big/"), RangeEnd = Key("big0"), PrevKv = true }, "smaller ranges"),
        Call("Batches/Write", 1, new WriteBatchRequest { Writes = { Enumerable.Repeat(Nested(Comparing(128, Put("a"))), 128) } }, Served),
    ];

    private static TxnRequest DeepDeletions()
    {
        var lists = Enumerable.Range(0, 1600).Select(static i => Delete($"absent/{i}")).Chunk(40);
        var request = Always([.. lists.Select(static list => Nested(Always(list)))]);
        return Enumerable.Range(0, 45).Aggregate(request, static (inner, _) => Always(Nested(inner)));
    }

    private static IEnumerable<Load> Streams() =>
    [
        Call("Watch/Watch", 7_400, Watching("idle/", 0), NoWatches) with { Manner = Manner.Stalls },
        new(PathOf("Watch/Watch"), 240, static i => Load.Frame(Watching("big/", WorstData.FirstRevision + (i % 80))))
        {
            Manner = Manner.Stalls, Expected = Served,
        },
        Call("Watch/Watch", 100, Watching(EscapedText + "/", 0), TooMany) with { Manner = Manner.Stalls },
        Call("Lease/LeaseKeepAlive", 5_000, new LeaseKeepAliveRequest { ID = 1 }, TooMany) with
        {
            Manner = Manner.NeverEnds, OpensConnections = true,
        },
        new(PathOf("Lease/LeaseKeepAlive"), 2_000, static _ => Renewals)
        {
            Manner = Manner.Stalls, OpensConnections = true, Expected = Served,
        },
        Leak("Health/Watch", 3_000, NoWatches),
        Leak("ServerReflection/ServerReflectionInfo", 3_000, NoWatches) with { Manner = Manner.NeverEnds },
        Call("Lock/Lock", 1_000, new LockRequest { Name = Key("lock") }, NoWatches) with { Manner = Manner.Leaks },
        Call("Election/Campaign", 1_000, new CampaignRequest { Name = Key("election") }, NoWatches) with { Manner = Manner.Leaks },
        Call("Election/Observe", 8, new LeaderRequest { Name = Key("big") }, "memory") with { Manner = Manner.Leaks },
        new(PathOf("Locks/AcquireLock"), 1_000, static i => Load.Frame(Acquiring(i))) { Manner = Manner.Leaks, Expected = NoWatches },
        Call("LockStreams/Attach", 3_000, new LockStreamRequest(), NoWatches) with { Manner = Manner.NeverEnds },
        Call("LockStreams/Attach", 8, new LockStreamRequest { Operations = { Enumerable.Repeat(new LockOperation(), 500_000) } }, TooLarge),
        new(PathOf("LockStreams/Attach"), 8, static _ => EndlessMessage) { Manner = Manner.NeverEnds, Expected = "maximum configured" },
        new(PathOf("LockStreams/Attach"), 200, static _ => UnfinishedMessage) { Manner = Manner.NeverEnds, Expected = TooMany },
        new(PathOf("LockStreams/Attach"), 2, static _ => Entering(25_600, "tried/", new string('x', 1_000))) { Expected = NoWatches },
        new(PathOf("LockStreams/Attach"), 2, static _ => Entering(8, "many/", "")) { Manner = Manner.Stalls, Expected = Served },
        new(PathOf("LockStreams/Attach"), 2, static _ => Repeating(new() { Observe = new() { Key = Key("idle") } }, 128_000))
        {
            Expected = NoWatches,
        },
        new(PathOf("LockStreams/Attach"), 2, static _ => Repeating(new() { Renew = new() { LeaseId = WorstData.LeaseWithKeys + 1 } })),
        Call("Elections/Campaign", 8, new AcquireRequest(Acquiring(0)) { Value = EscapedText }, ""),
        Call("Locks/GetHolder", 1_000, new GetHolderRequest { Name = "idle", Wait = new() { Seconds = 60 } }, NoWatches) with
        {
            Manner = Manner.Leaks,
        },
        Call("Elections/GetLeader", 8, new GetHolderRequest { Name = EscapedText }, ""),
        Leak("Services/Watch", 2_000, NoWatches),
        Leak("Configuration/WatchDocument", 2_000, NoWatches),
        Call("Queues/Claim", 2_000, new ClaimRequest { Name = "idle", Wait = new() { Seconds = 60 } }, NoWatches) with
        {
            Manner = Manner.Leaks,
        },
    ];

    private static IEnumerable<Load> Recipes() =>
    [
        Call("Election/Leader", 32, new LeaderRequest { Name = Key("big") }, Served),
        Call("Services/GetInstance", 16, new GetInstanceRequest { Name = "fields", Id = "1" }, ""),
        Call("Services/Query", 8, new QueryRequest { Name = "big" }, "memory"),
        Call("Services/Query", 2, new QueryRequest { Name = "fields" }, ""),
        Call("Services/ListNames", 8, new ListNamesRequest { Health = true }, "memory"),
        Call("Services/Watch", 8, new QueryRequest(), "memory") with { Manner = Manner.Stalls },
        Call("Queues/Enqueue", 50, new EnqueueRequest { Name = "big", Text = LargeText }, Served),
        Call("Queues/ListMessages", 16, new ListMessagesRequest { Name = "big", Limit = 500 }, ""),
        Call("Queues/ListDeadLetters", 16, new ListDeadLettersRequest { Name = "dead" }, Served),
        Call("Configuration/PutDocument", 50, new PutDocumentRequest { Name = "big", Text = LargeText.Replace('x', '\0') }, Served),
        Call("Configuration/GetDocument", 32, new GetDocumentRequest { Name = "big" }, Served),
        Call("Configuration/GetHistory", 4, new GetHistoryRequest { Name = "big" }, ""),
        Call("Configuration/ExplainRoute", 16, new ExplainRouteRequest { Name = "big", Url = "/" }, "permission denied"),
        Call("Configuration/ExplainRoute", 2, new ExplainRouteRequest { Name = "big", Url = "/" }, "memory") with { IsOfRoot = true },
    ];

    private static IEnumerable<Load> Http() =>
    [
        Send("POST /v3/kv/range", 16, TooLarge, All("big/").ToString()),
        Send("POST /v3/kv/range", 12, Served, All("big/", limit: 3).ToString()),
        Send("POST /v3/kv/txn", 8, "", $"{{\"compare\":[{string.Join(',', Enumerable.Repeat("{}", 1_000_000))}]}}"),
        Send("POST /v3/kv/put", 100, TooMany, $"{{\"value\":\"{LargeText}") with { Manner = Manner.NeverEnds },
        Send("POST /v3/watch", 2_000, NoWatches, Watching("big/", WorstData.FirstRevision).ToString()) with { Manner = Manner.Leaks },
        Send("GET /v1/config/big", 12, ""),
        Send("GET /v2/keys/tree?recursive=true", 8, ""),
        Send("GET /v2/keys/idle?wait=true", 3_000, NoWatches) with { Manner = Manner.Leaks },
        Send("GET /v1/kv/big?recurse", 16, Served) with { Port = Port.Consul },
        Send("GET /v1/health/service/big", 32, "") with { Port = Port.Consul, Manner = Manner.Stalls },
        Send("GET /v1/kv/idle?index=999999999", 2_000, "") with { Port = Port.Consul, Manner = Manner.Leaks },
        Send("GET /prometheus", 32, "") with { Port = Port.Lists, Manner = Manner.Stalls },
    ];

    /// <summary>These come last, because the pools of .NET keep their buffers for a minute.</summary>
    private static IEnumerable<Load> Escapes() =>
    [
        Call("Services/Register", 16, new RegisterRequest { Name = "huge", Id = "1", Address = "a", Tags = { EscapedText } }, ""),
        Send("PUT /v1/services/huge/instances/1", 16, "", $$"""{"address":"a","tags":["{{EscapedText}}"]}"""),
        Send("PUT /v1/agent/service/register", 16, "", $$"""{"Name":"huge","Tags":["{{EscapedText}}"]}""") with { Port = Port.Consul },
        Call("KV/Range", 1, All("big/", limit: 42), ""),
    ];

    /// <summary>Makes the first text or bytes of each request large, or adds a large unknown field.</summary>
    private static IEnumerable<Load> Large() =>
        from service in BoundedByRequest.Select(static line => line.Split('/'))
        from method in service[1].Split(',')
        let request = MethodTable.Rows[PathOf($"{service[0]}/{method}")].Request
        let field = request.Descriptor.Fields.InFieldNumberOrder()
            .FirstOrDefault(static field => field.FieldType is FieldType.String or FieldType.Bytes)
        let tag = (byte)WireFormat.MakeTag(field?.FieldNumber ?? 15, WireFormat.WireType.LengthDelimited)
        let content = new RangeRequest { Key = Key(field?.FieldType == FieldType.String ? EscapedText : LargeText) }.ToByteArray()[1..]
        let frame = Load.Frame([.. request.ToByteArray(), tag, .. content])
        select new Load(PathOf($"{service[0]}/{method}"), 8, _ => frame);

    private static string PathOf(string method) =>
        MethodTable.Rows.Keys.Single(path => path.EndsWith($".{method}", StringComparison.Ordinal));

    private static Load Call(string method, int count, IMessage request, string expected)
    {
        var frame = Load.Frame(request);
        return new Load(PathOf(method), count, _ => frame) { Expected = expected };
    }

    private static Load Leak(string method, int count, string expected) =>
        Call(method, count, MethodTable.Rows[PathOf(method)].Request, expected) with { Manner = Manner.Leaks };

    private static Load Send(string route, int count, string expected, string json = "")
    {
        var body = Encoding.UTF8.GetBytes(json);
        return new Load(route, count, _ => body) { Expected = expected };
    }

    private static AcquireRequest Acquiring(int number) => new()
    {
        Name = "held",
        LeaseId = WorstData.LeaseWithKeys + 1 + number,
        Wait = new() { Seconds = 60 },
        Value = new string('x', 4096),
    };

    /// <summary>Returns requests with acquisitions that stay open. They have one key, and read all keys of the queue.</summary>
    private static byte[] Entering(int count, string queue, string value)
    {
        var acquire = new AcquireOperation
        {
            Key = Key($"entered/{count}"),
            Value = Key(value),
            LeaseId = WorstData.LeaseWithKeys + 1,
            Queue = Key(queue),
            Permits = int.MaxValue,
        };
        return Repeating(new LockOperation { Acquire = acquire }, count);
    }

    private static byte[] Repeating(LockOperation operation, int count = 25_600) =>
    [
        .. Enumerable.Range(1, count).Select(number => new LockOperation(operation) { Number = number }).Chunk(128)
            .SelectMany(static operations => Load.Frame(new LockStreamRequest { Operations = { operations } })),
    ];

    private static RangeRequest All(string folder, long limit = 0) => new() { Key = Key(folder), RangeEnd = EndOf(folder), Limit = limit };

    private static RequestOp[] Times(int count, RequestOp operation) => [.. Enumerable.Repeat(operation, count)];

    private static ByteString EndOf(string folder) => Key(folder[..^1] + "0");

    private static WatchRequest Watching(string folder, long revision) => new()
    {
        CreateRequest = new WatchCreateRequest { Key = Key(folder), RangeEnd = EndOf(folder), StartRevision = revision, PrevKv = true },
    };

    private static TxnRequest Comparing(int count, RequestOp then) => new()
    {
        Compare = { Enumerable.Repeat(new Compare { Key = Key("many/"), RangeEnd = EndOf("many/"), Version = 1 }, count) },
        Success = { then },
    };
}
