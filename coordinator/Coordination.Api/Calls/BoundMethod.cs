using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Calls;

/// <summary>Serves a unary call, including its <see cref="CallBoundary"/>. It fails only with an <c>RpcException</c>.</summary>
internal delegate ValueTask<TResponse> BoundMethod<in TRequest, TResponse>(TRequest request, IFeatureCollection features);
