using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>The log entries of sharded services. One join moves hundreds of shards, so single moves have the level Debug.</summary>
internal static partial class ShardLog
{
    [LoggerMessage(7720, LogLevel.Information, "{Service} spreads {Shards} shards over {Replicas} replicas, including this one.")]
    public static partial void Shares(ILogger logger, string service, int shards, int replicas);

    [LoggerMessage(
        7721, LogLevel.Warning,
        "This replica of {Service} has {Shards} shards, and an earlier one has another number. It owns none until all such replicas stop.")]
    public static partial void Waits(ILogger logger, string service, int shards);

    [LoggerMessage(7722, LogLevel.Debug, "Owning shard {Shard} of {Service}, with the token {Token}.")]
    public static partial void Owns(ILogger logger, int shard, string service, long token);

    [LoggerMessage(7723, LogLevel.Debug, "Stopped the work of shard {Shard} of {Service}; the token was {Token}.")]
    public static partial void OwnsNoMore(ILogger logger, int shard, string service, long token);

    [LoggerMessage(7724, LogLevel.Error, "The work of shard {Shard} of {Service} failed. It starts again if this process keeps the shard.")]
    public static partial void Failed(ILogger logger, int shard, string service, Exception failure);

    [LoggerMessage(7725, LogLevel.Warning, "Cannot claim shard {Shard} of {Service}; retrying until it succeeds. {Reason}")]
    public static partial void CannotClaim(ILogger logger, int shard, string service, string reason);

    [LoggerMessage(7726, LogLevel.Warning, "This replica of {Service} stops all its shards, because {Reason}. It then joins again.")]
    public static partial void Lost(ILogger logger, string service, string reason);
}
