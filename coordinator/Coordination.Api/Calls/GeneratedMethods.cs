using Coordination.Api.Admission;
using Coordination.Api.Gateway;
using Coordination.Api.Grains;
using Coordination.Api.Watching;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Grpc.Health.V1;
using Grpc.Reflection.V1Alpha;

namespace Coordination.Api.Calls;

/// <summary>
/// The methods of the services that are derived from generated classes. They are added one by one, because ASP.NET's search for them takes
/// several per cent of a start.
/// </summary>
internal sealed class GeneratedMethods(WatchService watches, HealthService health, ReflectionService reflection, GrainMethods grains)
    : IServiceMethods
{
    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        context.AddDuplexStreamingMethod(
            Define(MethodType.DuplexStreaming, ServiceNames.Watches, nameof(watches.Watch), WatchRequest.Parser, WatchResponse.Parser),
            MetadataOf(ServiceNames.Watches, nameof(watches.Watch)),
            (_, requests, responses, call) => watches.Watch(requests, responses, call));
        grains.AddStream<WatchRequest, WatchResponse>(
            GatewayWatch.Method, counters: null, WatchRequest.Parser,
            (requests, responses, features, left) =>
                GatewayWatch.ServeAsync(watches, requests, responses, new DefaultHttpContext(features), left));
        context.AddUnaryMethod(
            Define(MethodType.Unary, ServiceNames.Health, nameof(health.Check), HealthCheckRequest.Parser, HealthCheckResponse.Parser),
            MetadataOf(ServiceNames.Health, nameof(health.Check)), (_, request, call) => health.Check(request, call));
        context.AddServerStreamingMethod(
            Define(
                MethodType.ServerStreaming, ServiceNames.Health, nameof(health.Watch), HealthCheckRequest.Parser,
                HealthCheckResponse.Parser),
            MetadataOf(ServiceNames.Health, nameof(health.Watch)),
            (_, request, responses, call) => WaitAsync(() => health.Watch(request, responses, call)));
        context.AddDuplexStreamingMethod(
            Define(
                MethodType.DuplexStreaming, ServiceNames.Reflection, nameof(reflection.ServerReflectionInfo),
                ServerReflectionRequest.Parser, ServerReflectionResponse.Parser),
            MetadataOf(ServiceNames.Reflection, nameof(reflection.ServerReflectionInfo)),
            (_, requests, responses, call) => WaitAsync(() => reflection.ServerReflectionInfo(requests, responses, call)));
    }

    /// <summary>Counts a stream as a waiting call, so that leaked ones leave memory for lease renewals.</summary>
    private static async Task WaitAsync(Func<Task> serve)
    {
        try
        {
            using var wait = CallMemory.Current?.OpenWatch(Cost.WaitBytes);
            await serve().ConfigureAwait(false);
        }
        catch (RefusedException refused)
        {
            throw EtcdErrors.Refuse(refused.Refusal);
        }
    }

    private static List<object> MetadataOf(string service, string name) => [CallPolicies.Of($"/{service}/{name}")];

    private static Method<TRequest, TResponse> Define<TRequest, TResponse>(
        MethodType type, string service, string name, MessageParser<TRequest> request, MessageParser<TResponse> response)
        where TRequest : class, IMessage<TRequest>, IBufferMessage
        where TResponse : class, IMessage<TResponse>, IBufferMessage =>
        new(type, service, name, EtcdMarshaller.Of(request), EtcdMarshaller.Of(response));
}
