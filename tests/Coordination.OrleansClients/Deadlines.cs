using Grpc.Core;
using Grpc.Core.Interceptors;

namespace Coordination.OrleansClients;

/// <summary>Applies the deadlines of unary calls. Calls of grains know only cancellation, which is what the client library uses.</summary>
internal sealed class Deadlines : Interceptor
{
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request, ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
    {
        return new(
            Call(), Task.FromResult(Metadata.Empty), static () => Status.DefaultSuccess, static () => Metadata.Empty, static () => { });

        async Task<TResponse> Call()
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(context.Options.CancellationToken);
            if (context.Options.Deadline is { } deadline)
            {
                limit.CancelAfter((int)Math.Max(0, (deadline - DateTime.UtcNow).TotalMilliseconds));
            }

            try
            {
                return await continuation(request, new(context.Method, context.Host, context.Options.WithCancellationToken(limit.Token)));
            }
            catch (OperationCanceledException)
            {
                throw new RpcException(new Status(StatusCode.DeadlineExceeded, "No response before the deadline."));
            }
        }
    }
}
