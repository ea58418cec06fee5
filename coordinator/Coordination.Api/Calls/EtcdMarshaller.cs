using Coordination.Api.Admission;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Calls;

/// <summary>Messages to and from the bytes of a call. Bytes that are no message are refused as etcd does it.</summary>
internal static class EtcdMarshaller
{
    /// <summary>Returns the marshaller of a message.</summary>
    /// <param name="parser">Its parser.</param>
    /// <param name="counters">Counts the bytes; null if the service counts them.</param>
    public static Marshaller<T> Of<T>(MessageParser<T> parser, MethodCounters? counters = null)
        where T : class, IMessage<T>, IBufferMessage =>
        Marshallers.Create(
            (message, context) => Serialize(message, context, counters), context => Deserialize(parser, context, counters));

    private static void Serialize<T>(T message, SerializationContext context, MethodCounters? counters)
        where T : class, IMessage<T>, IBufferMessage
    {
        var length = message.CalculateSize();
        counters?.OnSentBytes(length);
        context.SetPayloadLength(length);
        message.WriteTo(context.GetBufferWriter());
        context.Complete();
    }

    private static T Deserialize<T>(MessageParser<T> parser, DeserializationContext context, MethodCounters? counters)
        where T : class, IMessage<T>, IBufferMessage
    {
        counters?.OnReceivedBytes(context.PayloadLength);
        Ticket.Current?.HoldMessage(parser, context.PayloadAsReadOnlySequence());
        try
        {
            return parser.ParseFrom(context.PayloadAsReadOnlySequence());
        }
        catch (InvalidProtocolBufferException damage)
        {
            throw new RpcException(new Status(StatusCode.Internal, $"grpc: error unmarshalling request: {damage.Message}"));
        }
    }
}
