using Orleans;

namespace Coordination.Silo.Contracts;

/// <summary>
/// Serves the store at one replica, with the messages of the gRPC services. Requests for other partitions are forwarded. <see
/// cref="StoreGrains"/> returns the grains.
/// </summary>
/// <remarks>
/// Each method tolerates duplicate calls, which Orleans can send after a connection failure. Different releases use this interface
/// together, so add methods and never change them.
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

    /// <summary>Closes a stream. Idle streams are closed automatically.</summary>
    [Alias("Close"), Orleans.Concurrency.OneWay]
    Task CloseAsync(Guid stream);
}
