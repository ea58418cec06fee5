using Coordination.Api.Access;
using Coordination.Partitioning.Memory;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Calls;

/// <summary>A stream of responses that counts them, and their bytes for the limits of the caller.</summary>
internal sealed class CountedWriter<T>(IServerStreamWriter<T> writer, MethodCounters counters, UserLimits limits, Caller caller)
    : IServerStreamWriter<T>
{
    /// <summary>Gets the check that precedes each response; null for a stream that outlives its user's password.</summary>
    public StreamAccess? Access { get; init; }

    public WriteOptions? WriteOptions
    {
        get => writer.WriteOptions;
        set => writer.WriteOptions = value;
    }

    public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

    public async Task WriteAsync(T message, CancellationToken cancellationToken)
    {
        Access?.Check();
        counters.OnSent();
        limits.OnMessage(caller, message);
        var call = CallMemory.Current;
        call?.HoldResponse(2L * ((message as IMessage)?.CalculateSize() ?? 0));
        call?.OnWaiting();
        await writer.WriteAsync(message, cancellationToken).ConfigureAwait(false);
        call?.OnSent();
    }
}
