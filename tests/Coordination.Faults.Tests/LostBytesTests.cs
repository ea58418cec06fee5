using System.Diagnostics;
using Coordination.Faults.Tests.Load;
using Coordination.Faults.Tests.Members;
using Google.Protobuf;

namespace Coordination.Faults.Tests;

/// <summary>Connections between a leader and a follower lose bytes, and stay open.</summary>
public sealed class LostBytesTests
{
    /// <summary>Then the follower reads a part of a message as the length of the next one, which is some megabytes.</summary>
    private const int BytesOfHeader = 5;

    private const int LossesOfAll = 5;

    private static readonly TimeSpan LossOfAll = TimeSpan.FromSeconds(1);

    /// <summary>The connection is renewed after at most four seconds. The rest is for a busy machine.</summary>
    private static readonly TimeSpan RecoveryMax = TimeSpan.FromSeconds(20);

    /// <summary>All other connections between them are healthy.</summary>
    [Theory]
    [InlineData(BytesOfHeader)]
    [InlineData(int.MaxValue)]
    public async Task A_follower_gets_its_leaders_messages_again(int lost)
    {
        await using var cluster = await FaultyCluster.Start();
        var leader = await cluster.FindLeader();
        var follower = cluster.Members.First(member => member != leader);

        cluster.Links[leader.Number, follower.Number].LoseMessages(lost);

        await AssertFollows(cluster, leader, follower);
    }

    [Fact]
    public async Task A_follower_whose_traffic_is_lost_for_a_second_follows_again()
    {
        await using var cluster = await FaultyCluster.Start();
        for (var round = 0; round < LossesOfAll; round++)
        {
            var leader = await cluster.FindLeader();
            var follower = cluster.Members.First(member => member != leader);

            cluster.Links[leader.Number, follower.Number].LoseAll();
            cluster.Links[follower.Number, leader.Number].LoseAll();
            await Pace.Take(LossOfAll, TestContext.Current.CancellationToken);
            cluster.Links.Heal();

            await AssertFollows(cluster, await cluster.FindLeader(), follower);
        }
    }

    /// <summary>Writes a key at the leader, waits until the follower has it, and then until all members serve.</summary>
    private static async Task AssertFollows(FaultyCluster cluster, TestMember leader, TestMember follower)
    {
        var began = Stopwatch.GetTimestamp();
        var key = ByteString.CopyFromUtf8($"written after the loss {Guid.NewGuid()}");
        Etcd.RangeRequest read = new() { Key = key, Serializable = true };
        var isWritten = false;
        await Eventually.Holds(
            async () => (isWritten = isWritten || await TryPut(leader, key))
                && (await cluster.Insist(follower, "serve its own data", calls => calls.Range(read))).Count > 0,
            () => isWritten ? "The follower does not have the key." : "The leader does not write.", new() { Limit = RecoveryMax });

        TestContext.Current.TestOutputHelper!.WriteLine($"recovered after {Stopwatch.GetElapsedTime(began).TotalMilliseconds:0} ms");
        await cluster.AwaitServing(cluster.Members);
    }

    /// <summary>Returns false if the leader changes during the write.</summary>
    private static async Task<bool> TryPut(TestMember leader, ByteString key)
    {
        try
        {
            await leader.Calls.Put(new Etcd.PutRequest { Key = key });
            return true;
        }
        catch (RpcException)
        {
            return false;
        }
    }
}
