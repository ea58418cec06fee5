using Coordination.Api.Watching;
using Coordination.Partitioning.Requests;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Watching.Sessions;

/// <summary>
/// Random interleavings of requests, writes, batches, failures of feeds, moves of keys and changes of the partition map. Each seed is
/// repeatable: everything runs on the thread of the test.
/// </summary>
public sealed class WatchSessionModelTests
{
    private const int Seeds = 200;
    private const int Steps = 400;

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(true, false, false)]
    [InlineData(true, true, false)]
    [InlineData(true, false, true)]
    [InlineData(true, true, true)]
    [Trait("Tier", "System")]
    public async Task Clients_receive_every_event_once_and_in_order(bool movesKeys, bool endsFeeds, bool startsLate)
    {
        // Threads of the pool have no synchronization context, so that awaited operations continue immediately.
        await Task.Run(async () =>
        {
            var events = 0;
            for (var seed = 0; seed < Seeds; seed++)
            {
                try
                {
                    events += await RunAsync(new Random(seed), movesKeys, endsFeeds, startsLate);
                }
                catch (Exception failure)
                {
                    throw new InvalidOperationException($"Seed {seed} failed.", failure);
                }
            }

            Assert.True(events > Seeds);
        }, TestContext.Current.CancellationToken);
    }

    private static async Task<int> RunAsync(Random random, bool movesKeys, bool endsFeeds, bool startsLate)
    {
        var time = new FakeTimeProvider();
        var cluster = new ModelCluster();
        var client = new ModelClient(cluster, usesRevisions: !movesKeys);
        using var ending = new CancellationTokenSource();
        var session = new WatchSession(
            cluster, client, client.Responses.Writer, new NodeIdentity(1, 1), new WatchOwner(false) { ListensLate = startsLate }, time,
            ending);
        var running = session.RunAsync();
        for (var i = 0; i < Steps && !running.IsCompleted; i++)
        {
            Step(cluster, client, random, time, movesKeys, endsFeeds);
            client.Read();
        }

        // Everything that is on its way arrives.
        for (var i = 0; i < 50 && !running.IsCompleted; i++)
        {
            Settle(cluster, time);
            client.Read();
        }

        await ending.CancelAsync();
        await running;
        client.CheckComplete();
        Assert.True(movesKeys || client.Received.Compacted == 0);
        return client.Received.Events;
    }

    private static void Step(
        ModelCluster cluster, ModelClient client, Random random, FakeTimeProvider time, bool movesKeys, bool endsFeeds)
    {
        var feeds = cluster.Partitions.SelectMany(static partition => partition.Feeds).ToList();
        switch (random.Next(20))
        {
            case < 3:
                client.Send(random);
                break;
            case < 7:
                cluster.Put(ModelClient.RandomKey(random));
                break;
            case < 12 when cluster.Partitions.Where(static partition => partition.HasInputs).ToList() is { Count: > 0 } partitions:
                partitions[random.Next(partitions.Count)].Step();
                break;
            case < 16 when feeds.Where(static feed => feed.CanDeliver).ToList() is { Count: > 0 } ready:
                ready[random.Next(ready.Count)].Deliver(random.Next(1, 5));
                break;
            case 16 when movesKeys:
                cluster.Move(random.Next(2) == 0 ? "b/" : "b/c/");
                break;
            case 17:
                cluster.UpdateMap();
                break;
            case 18 when endsFeeds && random.Next(4) == 0:
                feeds.Find(static feed => feed.Partition != 0)?.End();
                break;
            case 19:
                time.Advance(StartDelay.Interval);
                break;
        }
    }

    private static void Settle(ModelCluster cluster, FakeTimeProvider time)
    {
        if (cluster.IsMoving)
        {
            cluster.Move("");
        }

        cluster.UpdateMap();
        time.Advance(StartDelay.Interval);
        foreach (var partition in cluster.Partitions)
        {
            while (partition.HasInputs)
            {
                partition.Step();
            }

            foreach (var feed in partition.Feeds.Where(static feed => feed.CanDeliver).ToList())
            {
                feed.Deliver(int.MaxValue);
            }
        }
    }
}
