using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Calls;

/// <summary>A method with streams in both directions, including its <see cref="CallBoundary"/>, for another transport than gRPC.</summary>
/// <param name="Counters">The counters of the method.</param>
/// <param name="ServeAsync">Serves a call. It fails only with an <c>RpcException</c>.</param>
internal sealed record BoundStream<TRequest, TResponse>(
    MethodCounters Counters,
    Func<IAsyncStreamReader<TRequest>, IServerStreamWriter<TResponse>, IFeatureCollection, CancellationToken, Task> ServeAsync);
