namespace Coordination.Recipes;

/// <summary>
/// Work that runs once for each shard that this process owns. Add it to a host with <c>services.AddShardedService&lt;TWork&gt;</c>. Each
/// start has a new dependency-injection scope and a new instance.
/// </summary>
public interface IShardWork
{
    /// <summary>Runs the work of one shard.</summary>
    /// <param name="shard">The shard.</param>
    /// <param name="cancellationToken">Cancelled when the shard moves, shortly before it is lost, and when the host stops.</param>
    /// <returns>A task for the work. Work that returns starts again only with the shard's next ownership.</returns>
    Task RunAsync(Shard shard, CancellationToken cancellationToken);
}
