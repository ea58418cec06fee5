using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Grpc.Core;
using Grpc.Net.Client;
using static Coordination.Api.Tests.Requests.ShortRequests;
using Kind = Coordination.Protocol.V1.LockEvent.Types.Kind;

namespace Coordination.Api.Tests.Locking;

/// <summary>The lock stream of a real member, without the .NET client.</summary>
public sealed class LockStreamTests
{
    private const long LeaseId = 7;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Writes_share_a_revision_unless_they_have_one_queue_and_a_refused_one_fails_alone()
    {
        await using var node = await SingleNode.StartAsync();
        using var channel = await ConnectAsync(node);
        using var stream = new Attached(channel.CreateCallInvoker());

        var merged = await stream.SendAsync(Acquire(1, "a/1"), Acquire(2, "b/1"), Acquire(3, "a/2"));
        var split = await stream.SendAsync(Acquire(4, "c/1"), Acquire(5, "d/1", lease: 404));

        Assert.Equal([Kind.Granted, Kind.Granted, Kind.Queued], merged.Select(static one => one.Kind));
        Assert.Equal([0, 0, 1], merged.Select(one => one.FencingToken - merged[0].FencingToken));
        Assert.Equal((Kind.Granted, Kind.Failed, (int)StatusCode.NotFound), (split[0].Kind, split[1].Kind, split[1].Code));
        var check = new CheckPartitionRequest { Prefix = Key("b/") };
        Assert.Empty((await new Partitions.PartitionsClient(channel).CheckPartitionAsync(check, cancellationToken: Cancelled)).Conflicts);
    }

    [Fact]
    public async Task A_failed_try_writes_no_log_entry()
    {
        await using var node = await SingleNode.StartAsync();
        using var channel = await ConnectAsync(node);
        using var stream = new Attached(channel.CreateCallInvoker());
        var maintenance = new Maintenance.MaintenanceClient(channel);
        await stream.SendAsync(Acquire(1, "a/1"));

        // The member writes entries of its own after its start.
        var number = 1;
        await Eventually.Holds(async () =>
        {
            var attempt = Acquire(++number, "a/2");
            attempt.Acquire.IsTry = true;
            var before = await maintenance.StatusAsync(new(), cancellationToken: Cancelled);
            Assert.Equal(Kind.Busy, (await stream.SendAsync(attempt))[0].Kind);
            return before.RaftIndex == (await maintenance.StatusAsync(new(), cancellationToken: Cancelled)).RaftIndex;
        });
    }

    [Fact]
    public async Task Grants_and_losses_follow_keys_that_move_to_another_partition()
    {
        await using var node = await SingleNode.StartAsync();
        using var channel = await ConnectAsync(node);
        using var stream = new Attached(channel.CreateCallInvoker());
        await stream.SendAsync(Acquire(1, "p/a/1"), Acquire(2, "p/a/2"));
        await new Partitions.PartitionsClient(channel).CreatePartitionAsync(new() { Prefix = Key("p/") }, cancellationToken: Cancelled);

        var spread = await stream.SendAsync(Acquire(3, "p/b/1"), Acquire(4, "q/1"));
        await new KV.KVClient(channel).DeleteRangeAsync(new() { Key = Key("p/a/1") }, cancellationToken: Cancelled);

        Assert.Equal([Kind.Granted, Kind.Granted], spread.Select(static one => one.Kind));
        Assert.Equal([(1L, Kind.Lost), (2L, Kind.Granted)], (await stream.ReadAsync(2)).Select(static one => (one.Number, one.Kind)));
    }

    [Fact]
    public async Task A_user_needs_the_permission_for_each_key()
    {
        await using var node = await SingleNode.StartAsync();
        using var channel = await ConnectAsync(node);
        var root = await Users.EnableAsync(channel);
        var user = Users.With(channel, await new Users(root).AddAsync("user", "own/", "own0"));
        await new Lease.LeaseClient(user).LeaseGrantAsync(new() { ID = 8, TTL = 3600 }, cancellationToken: Cancelled);
        using var owner = new Attached(root);
        using var stream = new Attached(user);
        var held = (await owner.SendAsync(Acquire(1, "other/1")))[0];
        var (resume, peek) = (Acquire(3, "other/1"), Acquire(4, "own/b/1", lease: 8));
        (resume.Acquire.FencingToken, peek.Acquire.Queue) = (held.FencingToken, Key("other/"));
        var release = new LockOperation { Number = 5, Release = new() { Key = Key("other/1"), FencingToken = held.FencingToken } };

        var events = await stream.SendAsync(
            Acquire(1, "own/a/1", lease: 8), Acquire(2, "other/2", lease: 8), resume, peek, release,
            new() { Number = 6, Renew = new() { LeaseId = LeaseId } },
            new() { Number = 7, Register = new() { Key = Key("other/3"), Value = Key(""), LeaseId = 8 } },
            new() { Number = 8, Observe = new() { Key = Key("other/1") } });

        Assert.Equal(Kind.Granted, events[0].Kind);
        Assert.All(events.Skip(1), static one => Assert.Equal((Kind.Failed, (int)StatusCode.PermissionDenied), (one.Kind, one.Code)));
    }

    [Fact]
    public async Task An_invalid_request_ends_the_stream_and_runs_nothing()
    {
        await using var node = await SingleNode.StartAsync();
        using var channel = await ConnectAsync(node);
        (string Reason, LockOperation[] Operations)[] requests =
        [
            ("must increase", [Acquire(1, "b/1")]),
            ("up to 128 operations", [.. Enumerable.Range(2, 128).Select(static number => Acquire(number, $"b/{number}"))]),
            ("too large", [Acquire(2, $"b/{new string('x', 4096)}")]),
            ("is empty", [new LockOperation { Number = 2 }]),
            ("needs a key", [new LockOperation { Number = 2, Observe = new() }]),
            ("needs a lease", [new LockOperation { Number = 2, Register = new() { Key = Key("b/1"), Value = Key("") } }]),
            ("a lease", [Acquire(2, "b/1", lease: 0)]),
            ("ends with a slash", [Acquire(2, "b")]),
        ];

        foreach (var (reason, operations) in requests)
        {
            using var stream = new Attached(channel.CreateCallInvoker());
            var refusal = await Assert.ThrowsAsync<RpcException>(() => stream.SendAsync([Acquire(1, "a/1"), .. operations]));
            Assert.Equal(StatusCode.InvalidArgument, refusal.StatusCode);
            Assert.Contains(reason, refusal.Status.Detail, StringComparison.Ordinal);
        }

        using var proxied = new Attached(channel.CreateCallInvoker(), new Metadata { { "x-forwarded-host", "proxy" } });
        Assert.Equal(StatusCode.FailedPrecondition, (await Assert.ThrowsAsync<RpcException>(() => proxied.ReadAsync(1))).StatusCode);
        var all = new RangeRequest { Key = Key("a"), RangeEnd = Key("z") };
        Assert.Empty((await new KV.KVClient(channel).RangeAsync(all, cancellationToken: Cancelled)).Kvs);
    }

    private static async Task<GrpcChannel> ConnectAsync(SingleNode node)
    {
        var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        await new Lease.LeaseClient(channel).LeaseGrantAsync(new() { ID = LeaseId, TTL = 3600 }, cancellationToken: Cancelled);
        return channel;
    }

    private static LockOperation Acquire(long number, string key, long lease = LeaseId) => new()
    {
        Number = number,
        Acquire = new() { Key = Key(key), LeaseId = lease, Queue = Key(key[..(key.LastIndexOf('/') + 1)]), Permits = 1 },
    };

    private sealed class Attached(CallInvoker calls, Metadata? headers = null) : IDisposable
    {
        private readonly AsyncDuplexStreamingCall<LockStreamRequest, LockStreamResponse> _call =
            new LockStreams.LockStreamsClient(calls).Attach(headers, cancellationToken: Cancelled);

        /// <summary>Sends one request, and returns the first event of each operation.</summary>
        public async Task<LockEvent[]> SendAsync(params LockOperation[] operations)
        {
            await _call.RequestStream.WriteAsync(new LockStreamRequest { Operations = { operations } }, Cancelled);
            return await ReadAsync(operations.Length);
        }

        /// <summary>Returns the next events in the order of their numbers.</summary>
        public async Task<LockEvent[]> ReadAsync(int count)
        {
            List<LockEvent> events = [];
            while (events.Count < count && await _call.ResponseStream.MoveNext(Cancelled))
            {
                events.AddRange(_call.ResponseStream.Current.Events);
            }

            return [.. events.OrderBy(static one => one.Number)];
        }

        public void Dispose() => _call.Dispose();
    }
}
