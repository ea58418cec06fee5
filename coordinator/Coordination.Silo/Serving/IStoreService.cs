using System.Threading.Channels;
using Coordination.Silo.Contracts;

namespace Coordination.Silo.Serving;

/// <summary>The API of a node, with the same checks as for gRPC. Thread-safe.</summary>
public interface IStoreService
{
    /// <summary>Returns the members and partitions.</summary>
    StoreLayout GetLayout();

    /// <summary>Makes a unary call. A gRPC error is returned in the reply.</summary>
    Task<StoreReply> CallAsync(StoreCall call, uint partition);

    /// <summary>Runs a streaming call, and returns its final status.</summary>
    /// <param name="call">The method and its user.</param>
    /// <param name="requests">The encoded requests.</param>
    /// <param name="responses">Receives the encoded responses.</param>
    /// <param name="left">Cancelled when the caller has left.</param>
    Task<StoreReply> StreamAsync(StoreCall call, ChannelReader<byte[]> requests, ChannelWriter<byte[]> responses, CancellationToken left);
}
