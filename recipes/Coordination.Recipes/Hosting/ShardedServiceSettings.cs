namespace Coordination.Recipes;

/// <summary>Settings of a service that was added with <c>services.AddShardedService</c>; configuration can fill them.</summary>
public sealed class ShardedServiceSettings
{
    internal const int ShardsMax = 1024;

    /// <summary>
    /// Gets or sets the number of shards, from 1 to 1,024. A replica owns no shard while an earlier one runs with another number.
    /// </summary>
    public int Shards { get; set; }

    /// <summary>Gets or sets the time after which the shards of a replica that has crashed get new owners.</summary>
    /// <value>The default is 15 seconds.</value>
    public TimeSpan TimeToLive { get; set; } = ElectionOptions.Default.TimeToLive;

    /// <inheritdoc cref="LeaderServiceOptions.StopMargin"/>
    public TimeSpan StopMargin { get; set; } = LeaderServiceOptions.Default.StopMargin;

    /// <summary>Gets or sets the delay before the work of a shard starts again after it has failed.</summary>
    /// <value>The default is 1 second.</value>
    public TimeSpan RetryDelay { get; set; } = LeaderServiceOptions.Default.RetryDelay;
}
