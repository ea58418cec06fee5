using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.Silo.Contracts;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Orleans;

/// <summary>
/// Sends the calls of a client to the store's grains instead of a gRPC connection. Failures are reported as gRPC statuses, so the client's
/// retry rules apply. Thread-safe.
/// </summary>
internal sealed class GrainCalls(StoreRoutes routes) : CallInvoker
{
    private static readonly Task<Metadata> NoHeaders = Task.FromResult(Metadata.Empty);

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        new(
            CallAsync(method, options, request),
            NoHeaders, static () => Status.DefaultSuccess, static () => Metadata.Empty, static () => { });

    /// <inheritdoc/>
    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options)
    {
        var stream = new GrainStream<TRequest, TResponse>(routes, method, options);
        return new(stream, stream, NoHeaders, static () => Status.DefaultSuccess, static () => Metadata.Empty, stream.Dispose);
    }

    /// <inheritdoc/>
    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw NotCarried(method);

    /// <inheritdoc/>
    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw NotCarried(method);

    /// <inheritdoc/>
    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw NotCarried(method);

    /// <summary>Returns the first key of a request, by which its partition is chosen. Leases are in partition 0.</summary>
    internal static ByteString KeyOf(object? request) => request switch
    {
        RangeRequest range => range.Key,
        PutRequest put => put.Key,
        DeleteRangeRequest delete => delete.Key,
        TxnRequest { Compare: [var first, ..] } => first.Key,
        TxnRequest { Success: [var first, ..] } =>
            KeyOf((object?)first.RequestPut ?? (object?)first.RequestRange ?? (object?)first.RequestDeleteRange ?? first.RequestTxn),
        WriteBatchRequest { Writes: [var first, ..] } => KeyOf((object?)first.RequestPut ?? first.RequestTxn),
        WatchRequest { CreateRequest: { } watch } => watch.Key,
        _ => ByteString.Empty,
    };

    private static bool IsRead(object request) => request
        is RangeRequest or LeaseTimeToLiveRequest or LeaseLeasesRequest or MemberListRequest or StatusRequest or AuthenticateRequest;

    private static NotSupportedException NotCarried(IMethod method) => new($"Grains do not serve calls of {method.FullName}.");

    private async Task<TResponse> CallAsync<TRequest, TResponse>(Method<TRequest, TResponse> method, CallOptions options, TRequest request)
        where TRequest : class
    {
        var call = Messages.CallOf(method, options, Messages.Encode(request));
        var isRead = IsRead(request);
        var (link, partition) = await routes.ChooseAsync(KeyOf(request).Memory, needsLeader: !isRead, options.CancellationToken)
            .ConfigureAwait(false);
        options.CancellationToken.ThrowIfCancellationRequested();
        var reply = await (isRead
            ? link.CallAsync(partition, grain => grain.ReadAsync(call), options.CancellationToken)
            : link.WriteAsync(partition, call, options.CancellationToken)).ConfigureAwait(false);
        routes.Learn(partition, reply.Leader);
        return reply.Outcome == StoreOutcome.Done
            ? Messages.Decode(method.ResponseMarshaller, reply.Messages[0])
            : throw GrainFailures.Of(reply);
    }
}
