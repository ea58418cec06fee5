using Coordination.Api.Admission;
using Coordination.Api.Calls;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Unary;

/// <summary>A unary method on the fast path. It uses the same <see cref="CallBoundary"/> as the method in ASP.NET's pipeline.</summary>
internal sealed class MessageMethod<TRequest, TResponse>(
    MethodBinding binding,
    MessageParser<TRequest> parser,
    BoundMethod<TRequest, TResponse> method,
    CallBoundary boundary,
    int requestBytesMax)
    : UnaryMethod(binding.FullName)
    where TRequest : class, IMessage<TRequest>, IBufferMessage
    where TResponse : class, IMessage<TResponse>, IBufferMessage
{
    public override async Task InvokeAsync(IFeatureCollection features)
    {
        using var call = new Ticket(boundary.Memory, binding.Policy, Entrance.Unary, features);
        if (!call.TryOpen())
        {
            UnaryCall.Refuse(features, EtcdErrors.TooManyRequests);
            return;
        }

        try
        {
            var request = await UnaryCall.ReadAsync(features, parser, requestBytesMax, boundary.Gate, call, binding.Counters)
                .ConfigureAwait(false);

            // A plain put loads nothing, and saves the execution context.
            if (request is not PutRequest { PrevKv: false, IgnoreValue: false })
            {
                call.Enter();
            }

            call.StreamableRequest = request is RangeRequest range && !CanAskForLess(range, features) ? range : null;
            var response = await method(request, features).ConfigureAwait(false);
            await UnaryCall.WriteAsync(features, response, call, binding.Counters).ConfigureAwait(false);
        }
        catch (RefusedException refused)
        {
            ClientRefusals.SendCause(features, refused.Refusal.Cause);
            UnaryCall.Refuse(features, EtcdErrors.Of(refused.Refusal));
        }
        catch (RpcException refusal)
        {
            UnaryCall.Refuse(features, refusal.Status);
        }
        catch (BadHttpRequestException unreadable) when (unreadable.StatusCode == StatusCodes.Status413PayloadTooLarge)
        {
            UnaryCall.Refuse(features, EtcdErrors.RequestTooLarge);
        }
        catch (Exception left) when (left is IOException or OperationCanceledException)
        {
            // The client has disconnected or cancelled the call.
        }
    }

    /// <summary>The .NET clients of all releases read smaller pages after a refusal, and would time out on a very large one.</summary>
    private static bool CanAskForLess(RangeRequest request, IFeatureCollection features) => request.Limit > 1
        && features.GetRequiredFeature<IHttpRequestFeature>().Headers.UserAgent is [{ } agent]
        && agent.StartsWith("grpc-dotnet", StringComparison.Ordinal);
}
