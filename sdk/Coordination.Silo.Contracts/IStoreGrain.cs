using Orleans;

namespace Coordination.Silo.Contracts;

/// <summary>
/// Serves the store at one replica. Messages are those of the gRPC services. Every grain serves every key, but the grain of a key's
/// partition needs no other member for that. <see cref="StoreGrains"/> has the ids of the grains.
/// </summary>
/// <remarks>
/// Orleans can deliver a call twice after a connection broke, so each method tolerates that. Releases call each other: add methods,
/// never change them.
/// </remarks>
[Alias("coordination.IStoreGrain")]
public interface IStoreGrain : IGrainWithStringKey
{
    /// <summary>Checks that the member serves.</summary>
    /// <param name="session">The caller's session for writes; empty if it has none.</param>
    /// <returns>That session, or a new one if the member does not know it. Empty if the member does not serve.</returns>
    [Alias("Ping"), ResponseTimeout(StoreGrains.Timeout)]
    Task<Guid> PingAsync(Guid session);

    /// <summary>Makes a call that can be repeated.</summary>
    [Alias("Read"), ResponseTimeout(StoreGrains.Timeout)]
    Task<StoreReply> ReadAsync(StoreCall call);

    /// <summary>Makes a call at most once for each number of a session.</summary>
    [Alias("Write"), ResponseTimeout(StoreGrains.Timeout)]
    Task<StoreReply> WriteAsync(StoreCall call, Guid session, long number);

    /// <summary>Adds requests to a stream. The first call opens it. The caller waits for each call before it makes the next one.</summary>
    /// <param name="stream">The id of the stream, chosen by the caller.</param>
    /// <param name="sent">The number of earlier requests.</param>
    /// <param name="call">The method and the requests.</param>
    [Alias("Send"), ResponseTimeout(StoreGrains.Timeout)]
    Task<StoreReply> SendAsync(Guid stream, long sent, StoreCall call);

    /// <summary>Returns the next responses of a stream, or none after <see cref="StoreGrains.ReceiveWait"/>.</summary>
    /// <param name="stream">The id of the stream.</param>
    /// <param name="round">The number of earlier calls of this method for the stream.</param>
    [Alias("Receive"), ResponseTimeout(StoreGrains.Timeout)]
    Task<StoreReply> ReceiveAsync(Guid stream, long round);

    /// <summary>Ends a stream. A stream that nobody receives from ends by itself.</summary>
    [Alias("Close"), Orleans.Concurrency.OneWay]
    Task CloseAsync(Guid stream);
}
