using Orleans;

namespace Coordination.Silo.Contracts;

/// <summary>What happened to a call of an <see cref="IStoreGrain"/>.</summary>
[GenerateSerializer, Alias("coordination.StoreOutcome")]
public enum StoreOutcome
{
    /// <summary>The call succeeded.</summary>
    Done = 0,

    /// <summary>The call or its stream ended with a gRPC status.</summary>
    Ended = 1,

    /// <summary>The member stops, or has not started. The call was not processed.</summary>
    NotServing = 2,

    /// <summary>An earlier copy of the write may have been processed, or the stream is gone.</summary>
    Lost = 3,

    /// <summary>This copy of the write was not processed, because its session is unknown.</summary>
    SessionUnknown = 4,
}
