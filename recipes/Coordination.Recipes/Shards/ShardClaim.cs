using System.Diagnostics.CodeAnalysis;

namespace Coordination.Recipes;

/// <summary>The candidacy of a replica for one shard, and the work that follows it. Used by one <see cref="ShardReplica"/>.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer and no handle, and its callbacks can outlive the claim.")]
internal sealed class ShardClaim
{
    private readonly CancellationTokenSource _stop = new();

    /// <param name="run">Campaigns and works until it is cancelled. Never throws.</param>
    public ShardClaim(Func<CancellationToken, Task> run) => Running = Task.Run(() => run(_stop.Token));

    /// <summary>Gets a task that completes when the work has ended and the replica has left the queue.</summary>
    public Task Running { get; }

    /// <summary>Cancels the work on another thread, so that a slow callback does not delay the other shards.</summary>
    public void Stop() => _ = _stop.CancelAsync();
}
