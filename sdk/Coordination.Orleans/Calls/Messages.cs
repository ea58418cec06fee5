using System.Buffers;
using Coordination.Silo.Contracts;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Orleans;

/// <summary>Encodes the calls of the client for grains, and decodes their responses.</summary>
internal static class Messages
{
    public static StoreCall CallOf(IMethod method, CallOptions options, params byte[][] requests) => new(
        method.FullName, requests, options.Headers?.GetValue("authorization"), options.Headers?.GetValue("hasleader") == "true");

    public static byte[] Encode<T>(T request) => ((IMessage)request!).ToByteArray();

    public static T Decode<T>(Marshaller<T> marshaller, byte[] response) => marshaller.ContextualDeserializer(new Payload(response));

    private sealed class Payload(byte[] bytes) : DeserializationContext
    {
        public override int PayloadLength => bytes.Length;

        public override byte[] PayloadAsNewBuffer() => bytes;

        public override ReadOnlySequence<byte> PayloadAsReadOnlySequence() => new(bytes);
    }
}
