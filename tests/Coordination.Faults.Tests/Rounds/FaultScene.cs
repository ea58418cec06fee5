using Coordination.Faults.Tests.Load;
using Coordination.Faults.Tests.Members;
using Coordination.Processes.Links;

namespace Coordination.Faults.Tests.Rounds;

/// <summary>The context of a fault: the cluster, a random generator, and the progress of the clients.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="space">The space whose partition's leader is the target of faults, or null for the default partition.</param>
/// <param name="progress">The progress of the clients.</param>
/// <param name="random">The random generator.</param>
public sealed class FaultScene(FaultyCluster cluster, KeySpace? space, WriteProgress progress, Random random)
{
    private const int ProgressWrites = 20;

    public FaultyCluster Cluster => cluster;

    public LinkTable Links => cluster.Links;

    public Random Random => random;

    /// <summary>Returns the current leader.</summary>
    public Task<TestMember> Leader() => space is null ? cluster.FindLeader() : cluster.Partitions.FindLeader(space);

    /// <summary>Returns the current term of the default partition's leader. A new leadership always has a new term.</summary>
    public async Task<ulong> Term() => (await cluster.FindLeaderStatus()).Status.RaftTerm;

    /// <summary>Returns the current followers in random order.</summary>
    public async Task<TestMember[]> Followers()
    {
        var leader = await Leader();
        return Shuffled(member => member != leader);
    }

    /// <summary>Returns the members in random order.</summary>
    public TestMember[] Shuffled(Func<TestMember, bool>? which = null)
    {
        TestMember[] members = [.. cluster.Members.Where(which ?? (_ => true))];
        random.Shuffle(members);
        return members;
    }

    /// <summary>Waits for the duration of a fault, from a fraction of an election timeout to several of them.</summary>
    public Task Hold() => Hold(0.2 + (3.8 * random.NextDouble()));

    /// <summary>Waits for the duration of a fault that is always longer than an election.</summary>
    public Task HoldOverElection() => Hold(2.5 + (2 * random.NextDouble()));

    /// <summary>Waits until writes succeed again. Call it only while a majority of the members is connected.</summary>
    /// <exception cref="TimeoutException">No writes succeeded in time.</exception>
    public async Task AwaitWrites(int count = ProgressWrites)
    {
        try
        {
            await progress.Await(count).WaitAsync(FaultyCluster.RecoveryMax);
        }
        catch (TimeoutException error)
        {
            throw new TimeoutException($"A majority is whole, and no writes are acknowledged:\n{cluster.DescribeOutput()}", error);
        }
    }

    // This is the duration of the fault, not a wait for an event.
    private Task Hold(double elections) => Pace.Take(cluster.Settings.ElectionTimeout * elections);
}
