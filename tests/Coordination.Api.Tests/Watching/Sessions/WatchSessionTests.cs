using System.IO.Pipelines;
using Coordination.Api.Watching;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Watching.Sessions;

public sealed class WatchSessionTests
{
    [Fact]
    public async Task A_session_ends_although_its_client_does_not_read()
    {
        var cluster = new ModelCluster();
        var client = new ModelClient(cluster);
        var output = new Pipe(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1));
        using var ending = new CancellationTokenSource();
        var session = new WatchSession(
            cluster, client, output.Writer, new NodeIdentity(1, 1), new WatchOwner(false), new FakeTimeProvider(), ending);
        var running = session.RunAsync();
        client.Send(new WatchRequest { CreateRequest = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("a") } });
        var partition = Assert.Single(cluster.Partitions);
        partition.Step();
        Assert.Single(partition.Feeds).Deliver(1);

        await ending.CancelAsync();

        await running;
        Assert.Empty(partition.Feeds);
    }

    [Fact]
    public async Task A_lagging_member_accepts_a_watch_from_a_revision_across_a_former_boundary()
    {
        var cluster = new ModelCluster();
        CreateOrDrop("b/");
        cluster.UpdateMap();
        CreateOrDrop("b/");
        var client = new ModelClient(cluster);
        using var ending = new CancellationTokenSource();
        var session = new WatchSession(
            cluster, client, new Pipe().Writer, new NodeIdentity(1, 1), new WatchOwner(false), new FakeTimeProvider(), ending);
        var running = session.RunAsync();

        client.Send(new WatchRequest
        {
            CreateRequest = new() { Key = ByteString.CopyFromUtf8("a"), RangeEnd = ByteString.CopyFromUtf8("c"), StartRevision = 1 },
        });

        await Eventually.Holds(() => session.FindOpen().Length == 1);
        await ending.CancelAsync();
        await running;

        void CreateOrDrop(string prefix)
        {
            do
            {
                cluster.Move(prefix);
            }
            while (cluster.IsMoving);
        }
    }

    /// <summary>Otherwise the client would wait for its watch forever.</summary>
    [Fact]
    public async Task A_session_ends_if_a_partition_does_not_get_its_requests()
    {
        var cluster = new ModelCluster();
        var client = new ModelClient(cluster);
        using var ending = new CancellationTokenSource();
        var session = new WatchSession(
            new FailingFeeds(cluster), client, new Pipe().Writer, new NodeIdentity(1, 1), new WatchOwner(false), new FakeTimeProvider(),
            ending);
        var running = session.RunAsync();

        client.Send(new WatchRequest { CreateRequest = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("a") } });

        await running.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
    }
}
