using System.Diagnostics;
using Coordination.Faults.Tests.Load;
using Coordination.Faults.Tests.Members;
using Google.Protobuf;

namespace Coordination.Faults.Tests;

/// <summary>Removes the leader while clients of the other members write.</summary>
public sealed class LeaderRemovalTests
{
    /// <summary>So long that a wait for an election timeout cannot be missed, and a busy machine is no failure.</summary>
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan Thinking = TimeSpan.FromMilliseconds(20);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Writes_at_the_other_members_do_not_wait_for_an_election_timeout()
    {
        await using var cluster = await FaultyCluster.Start(new ClusterSettings { ElectionTimeout = ElectionTimeout });
        var leader = await cluster.FindLeader();
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(Token);
        Task<TimeSpan>[] writers =
        [
            .. cluster.Members.Where(member => member != leader).Select(member => Task.Run(() => FindLongestWrite(member, ending.Token))),
        ];

        await new MemberChanges(cluster).Remove(leader);
        await Task.WhenAll(cluster.CurrentMembers.Select(member => cluster.Insist(member, "accept a write", _ => Write(member))));
        await ending.CancelAsync();

        foreach (var longest in await Task.WhenAll(writers))
        {
            TestContext.Current.TestOutputHelper!.WriteLine($"longest write: {longest.TotalMilliseconds:0} ms");

            // An election timeout has at least nine of its ten ticks.
            Assert.InRange(longest, TimeSpan.Zero, ElectionTimeout * 0.8);
        }
    }

    /// <summary>Writes until the end, and returns the longest time between two acknowledged writes.</summary>
    private static async Task<TimeSpan> FindLongestWrite(TestMember member, CancellationToken ending)
    {
        var longest = TimeSpan.Zero;
        var last = Stopwatch.GetTimestamp();
        while (!ending.IsCancellationRequested)
        {
            try
            {
                await Write(member);
                longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, Stopwatch.GetElapsedTime(last).Ticks));
                last = Stopwatch.GetTimestamp();
            }
            catch (RpcException)
            {
                // The next write that is acknowledged ends the gap.
            }

            await Pace.Take(Thinking, CancellationToken.None);
        }

        // The last gap counts, too, although no write has ended it.
        return TimeSpan.FromTicks(Math.Max(longest.Ticks, Stopwatch.GetElapsedTime(last).Ticks));
    }

    private static Task<Etcd.PutResponse> Write(TestMember member) =>
        member.Calls.Put(new Etcd.PutRequest { Key = ByteString.CopyFromUtf8(member.Name) });
}
