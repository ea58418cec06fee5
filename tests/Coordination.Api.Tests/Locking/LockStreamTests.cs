using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Grpc.Core;
using static Coordination.Api.Tests.Locking.Attached;
using static Coordination.Api.Tests.Requests.ShortRequests;
using Kind = Coordination.Protocol.V1.LockEvent.Types.Kind;

namespace Coordination.Api.Tests.Locking;

/// <summary>The lock stream of a real member, without the .NET client.</summary>
public sealed class LockStreamTests
{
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
    public async Task Merged_writes_are_logged_and_limited_one_by_one()
    {
        var log = Path.GetTempFileName();
        await using (var node = await SingleNode.StartAsync(given => given with { AuditLogOutputs = [log], UserLimits = new(20) }))
        {
            using var channel = await ConnectAsync(node);
            var token = await new Users(await Users.EnableAsync(channel)).AddAsync("user", "own/", "own0");
            using var stream = new Attached(Users.With(channel, token));

            var merged = await stream.SendAsync(Acquire(1, "own/first/1"), Acquire(2, "own/second/1"));
            var many = await stream.SendAsync([.. Enumerable.Range(3, 128).Select(static number => Acquire(number, $"own/{number}/1"))]);

            Assert.Equal((Kind.Granted, merged[0].FencingToken), (merged[1].Kind, merged[1].FencingToken));
            Assert.Contains(many, static one => one.Message.Contains("user-requests-per-second", StringComparison.Ordinal));
        }

        var lines = await File.ReadAllLinesAsync(log, Cancelled);
        File.Delete(log);
        Assert.NotEqual(FindLine("own/first/1"), FindLine("own/second/1"));

        string FindLine(string key) => Assert.Single(lines, line => line.Contains(key, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_lock_whose_marker_is_in_another_partition_writes_nothing_and_the_check_warns_of_it()
    {
        await using var node = await SingleNode.StartAsync();
        using var channel = await ConnectAsync(node);
        using var stream = new Attached(channel.CreateCallInvoker());
        var (partitions, before, after) = (new Partitions.PartitionsClient(channel), Acquire(1, "a/1"), Acquire(2, "a/2"));
        before.Acquire.DelayMarker = after.Acquire.DelayMarker = Key("a.delay");

        await stream.SendAsync(before);
        Assert.NotEmpty((await partitions.CheckPartitionAsync(new() { Prefix = Key("a/") }, cancellationToken: Cancelled)).Conflicts);
        await partitions.CreatePartitionAsync(new() { Prefix = Key("a/") }, cancellationToken: Cancelled);

        Assert.Contains("partitions", (await stream.SendAsync(after))[0].Message, StringComparison.Ordinal);
        Assert.Empty((await new KV.KVClient(channel).RangeAsync(new() { Key = Key("a/2") }, cancellationToken: Cancelled)).Kvs);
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
            ("too large", [Acquire(2, $"b/{new string('x', 8 << 10)}")]),
            ("a value of more than", [new LockOperation { Number = 2, Register = new() { Value = Key(new string('x', 4097)) } }]),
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
}
