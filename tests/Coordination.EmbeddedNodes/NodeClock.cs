using Coordination.Replication;
using Coordination.Server;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.EmbeddedNodes;

/// <summary>
/// The time of nodes, which passes when a test says so. It passes tick by tick, because a replica takes a jump for a pause of its process.
/// </summary>
internal sealed class NodeClock() : FakeTimeProvider(DateTimeOffset.UtcNow)
{
    public static readonly TimeSpan Tick = NodeOptions.Default.HeartbeatInterval;

    /// <summary>The pause gives the messages between members time to arrive.</summary>
    private static readonly WaitOptions Hurried = new() { Pause = TimeSpan.FromMilliseconds(5) };

    /// <summary>Gives this clock to a node.</summary>
    public NodeOptions Configure(NodeOptions options) => options with { TimeProvider = this };

    /// <summary>Fires the timers of a period. When the task completes, all replicas have taken all ticks.</summary>
    public Task PassAsync(TimeSpan time, params IEnumerable<CoordinatorNode> nodes) =>
        PassAsync(time, nodes.SelectMany(static node => node.Foundation.Store.Partitions));

    /// <inheritdoc cref="PassAsync(TimeSpan, IEnumerable{CoordinatorNode})"/>
    public async Task PassAsync(TimeSpan time, IEnumerable<PartitionReplica> replicas)
    {
        for (var passed = TimeSpan.Zero; passed < time; passed += Tick)
        {
            Advance(Tick);
            foreach (var replica in replicas)
            {
                await UntilTickedAsync(replica);
            }
        }
    }

    /// <summary>Lets time pass up to twenty times as fast as real time, until a condition is true.</summary>
    public Task HurryAsync(EmbeddedCluster cluster, Func<Task<bool>> until) => Eventually.Holds(
        async () =>
        {
            Advance(Tick);

            // A replica stops when it moves to another member, or when its member is removed.
            await Task.WhenAll(cluster.Nodes.SelectMany(static node => node.Foundation.Store.Partitions).Select(UntilTickedAsync))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return await until();
        },
        options: Hurried);

    /// <inheritdoc cref="HurryAsync(EmbeddedCluster, Func{Task{bool}})"/>
    public Task HurryAsync(EmbeddedCluster cluster, Func<bool> until) => HurryAsync(cluster, () => Task.FromResult(until()));

    /// <summary>Hurries until a task ends, and passes its failure on. The task must tolerate timeouts and elections.</summary>
    public async Task HurryAsync(EmbeddedCluster cluster, Task waiting)
    {
        await HurryAsync(cluster, () => waiting.IsCompleted);
        await waiting;
    }

    /// <summary>Lets time pass by itself until the result is disposed.</summary>
    public Timer FollowRealTime() => new(_ => Advance(Tick), null, Tick, Tick);

    private static async Task UntilTickedAsync(PartitionReplica replica)
    {
        // The first query can run in a pass that began before the tick.
        await replica.QueryAsync(static _ => true);
        await replica.QueryAsync(static _ => true);
    }
}
