using System.Diagnostics;
using System.Globalization;
using Coordination.Faults.Tests.Members;

namespace Coordination.Faults.Tests.Memory;

/// <summary>
/// One run: clients write to the leader until its memory ends, or until it refuses writes. Then all members restart, and must have every
/// acknowledged write, no part of a transaction, and the same data.
/// </summary>
internal static class ExhaustedMemory
{
    private const int Clients = 16;
    private static readonly TimeSpan LoadMax = TimeSpan.FromSeconds(60);

    /// <summary>Plays a run.</summary>
    /// <returns>A line about it.</returns>
    public static async Task<string> Play(int members, int puts, int valueBytes, int heapMebibytes, CancellationToken cancellationToken)
    {
        await using var cluster = await FaultyCluster.Start(new ClusterSettings { Members = members });
        var leader = cluster.Members[0];
        leader.HeapMebibytes = heapMebibytes;
        await Restart(cluster, [leader]);
        await cluster.MoveLeadership(leader);

        var began = Stopwatch.GetTimestamp();
        TransactionLoad load = new(leader, puts, valueBytes);
        await load.Run(Clients, LoadMax);
        var end = leader.IsRunning ? "refused writes" : "ended";
        var loaded = Stopwatch.GetElapsedTime(began);
        var others = cluster.Members.Skip(1).Count(static member => member.IsRunning);
        Assert.True(others == members - 1, $"Healthy members have ended:\n{cluster.DescribeOutput()}");

        leader.HeapMebibytes = null;
        await Restart(cluster, cluster.Members);
        var status = await cluster.Insist(leader, "report its status", static calls => calls.Status(MemberCalls.CallMax));
        await cluster.AssertAgreement(status.Header.Revision);
        await AssertWrites(cluster, leader, load, puts, cancellationToken);
        var checkedAfter = Stopwatch.GetElapsedTime(began);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{members} members, {puts} x {valueBytes} bytes, a heap of {heapMebibytes} MiB: the leader {end} after "
            + $"{load.Acknowledged} of {load.Transactions.Count} transactions and {loaded.TotalSeconds:F0} s; all checked after "
            + $"{checkedAfter.TotalSeconds:F0} s");
    }

    private static async Task Restart(FaultyCluster cluster, IReadOnlyList<TestMember> members)
    {
        await Task.WhenAll(members.Select(static member => member.Kill()));
        foreach (var member in members)
        {
            member.Start();
        }

        await cluster.AwaitServing(cluster.Members);
    }

    private static ParallelOptions Options(CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = Clients, CancellationToken = cancellationToken };

    private static Task AssertWrites(
        FaultyCluster cluster, TestMember asked, TransactionLoad load, int puts, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(load.Transactions, Options(cancellationToken), async (transaction, cancelled) =>
        {
            var found = await cluster.Insist(asked, "count keys", _ => load.CountKeys(asked, transaction.Key, cancelled));
            Assert.True(
                found == puts || (found == 0 && !transaction.Value),
                $"{asked.Name} has {found} of {puts} keys of transaction {transaction.Key}, acknowledged: {transaction.Value}.");
        });
}
