using Google.Protobuf;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;

namespace Coordination.Transport.Hosting;

/// <summary>
/// The methods of the peer port. They are added one by one, because finding those of a generated class with reflection takes several per
/// cent of a node's start.
/// </summary>
internal sealed class PeerMethods : IServiceMethodProvider<PeerService>
{
    private const string Service = "coordination.peer.v1.PeerTransport";

    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<PeerService> context)
    {
        context.AddClientStreamingMethod(
            Define(MethodType.ClientStreaming, "Messages", MessageBatch.Parser, MessagesEnd.Parser), [],
            static (service, requests, call) => service.ReceiveMessagesAsync(requests, call));
        context.AddDuplexStreamingMethod(
            Define(MethodType.DuplexStreaming, "Forward", RequestBatch.Parser, AnswerBatch.Parser), [],
            static (service, requests, answers, call) => service.ForwardAsync(requests, answers, call));
        context.AddDuplexStreamingMethod(
            Define(MethodType.DuplexStreaming, "ForwardUrgent", RequestBatch.Parser, AnswerBatch.Parser), [],
            static (service, requests, answers, call) => service.ForwardUrgentAsync(requests, answers, call));
        context.AddDuplexStreamingMethod(
            Define(MethodType.DuplexStreaming, "SendSnapshot", SnapshotPart.Parser, SnapshotAnswer.Parser), [],
            static (service, parts, answers, call) => service.ReceiveSnapshotAsync(parts, answers, call));
        context.AddUnaryMethod(
            Define(MethodType.Unary, "Ping", PingRequest.Parser, PingResponse.Parser), [],
            static (service, request, call) => service.PingAsync(request, call));
    }

    private static Method<TRequest, TResponse> Define<TRequest, TResponse>(
        MethodType type, string name, MessageParser<TRequest> request, MessageParser<TResponse> response)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        new(type, Service, name, MarshallerOf(request), MarshallerOf(response));

    private static Marshaller<T> MarshallerOf<T>(MessageParser<T> parser)
        where T : class, IMessage<T> =>
        Marshallers.Create(
            static (message, context) =>
            {
                context.SetPayloadLength(message.CalculateSize());
                message.WriteTo(context.GetBufferWriter());
                context.Complete();
            },
            context => parser.ParseFrom(context.PayloadAsReadOnlySequence()));
}
