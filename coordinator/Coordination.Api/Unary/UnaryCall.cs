using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Text;
using Coordination.Api.Admission;
using Coordination.Api.Calls;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Coordination.Api.Unary;

/// <summary>
/// The part of gRPC over HTTP/2 that a unary call needs (PROTOCOL-HTTP2 in gRPC's documentation). A message has a byte that says whether it
/// is compressed, its length in four bytes, and its data. The status is in the trailers.
/// </summary>
internal static class UnaryCall
{
    private const int PrefixBytes = 5;

    private const string StatusHeader = "grpc-status";
    private const string MessageHeader = "grpc-message";

    private static readonly StringValues ContentType = "application/grpc";
    private static readonly StringValues Succeeded = "0";

    /// <summary>Reads the message of a request, and counts its bytes.</summary>
    /// <exception cref="RpcException">
    /// There is not exactly one message, it is too large, compressed or malformed, or too many large ones arrive at the same time.
    /// </exception>
    public static async ValueTask<T> ReadAsync<T>(
        IFeatureCollection features, MessageParser<T> parser, int bytesMax, OverloadGate gate, Ticket call, MethodCounters counters)
        where T : class, IMessage<T>, IBufferMessage
    {
        var body = features.GetRequiredFeature<IRequestBodyPipeFeature>().Reader;
        while (true)
        {
            var read = await body.ReadAsync().ConfigureAwait(false);
            var buffer = read.Buffer;
            var length = buffer.Length >= PrefixBytes ? ReadPrefix(buffer, bytesMax) : int.MaxValue;
            if (read.IsCompleted)
            {
                call.OnWorking();
                await call.WaitForTurnAsync(gate, Math.Max(0, buffer.Length - PrefixBytes)).ConfigureAwait(false);
                if (length >= ClientMemory.LargeBytesMin && buffer.Length - PrefixBytes == length)
                {
                    await call.HoldLargeMessageAsync(parser, buffer.Slice(PrefixBytes)).ConfigureAwait(false);
                }

                return Complete(body, parser, buffer, length, call, counters);
            }

            CheckEnd(buffer, length);
            if (length is >= ClientMemory.LargeBytesMin and < int.MaxValue)
            {
                // This is the least that it will cost, so it is refused before it has arrived.
                await call.HoldOrWaitAsync((long)length * CallMemory.BufferedCopies).ConfigureAwait(false);
                call.OnWaiting();
            }

            // Waits for the end of the request too: a response that overtakes it would reset the stream.
            body.AdvanceTo(buffer.Start, buffer.End);
        }
    }

    /// <summary>Writes the response, and counts its bytes. A small one is sent when the request ends.</summary>
    public static Task WriteAsync<T>(IFeatureCollection features, T message, Ticket call, MethodCounters counters)
        where T : class, IMessage<T>, IBufferMessage
    {
        var length = message.CalculateSize();
        if (length is >= Cost.CountedBytesMin and < ClientMemory.LargeBytesMin && call.HasBacklog)
        {
            throw EtcdErrors.Refuse(MemoryRefusals.ResponseDropped);
        }

        call.HoldResponse(message is RangeResponse && length > 4 * ReservingBody.PartBytes ? length : 2L * length);
        features.GetRequiredFeature<IHttpResponseFeature>().Headers.ContentType = ContentType;
        features.GetRequiredFeature<IHttpResponseTrailersFeature>().Trailers[StatusHeader] = Succeeded;
        var body = features.GetRequiredFeature<IHttpResponseBodyFeature>().Writer;
        length += call.Streamed?.Length ?? 0;
        counters.OnSentBytes(length);
        var prefix = body.GetSpan(PrefixBytes);
        prefix[0] = 0;
        BinaryPrimitives.WriteInt32BigEndian(prefix[1..], length);
        body.Advance(PrefixBytes);
        if (call.Streamed is { } streamed)
        {
            return EndAsync(features, new LargeResponseWriter(body, call).WriteAsync((RangeResponse)(IMessage)message, streamed));
        }

        if (length >= ClientMemory.LargeBytesMin)
        {
            return new LargeResponseWriter(body, call).WriteAsync(message, length);
        }

        message.WriteTo(body);
        return Task.CompletedTask;
    }

    /// <summary>Ends the call with a status and without a message.</summary>
    public static void Refuse(IFeatureCollection features, Status status)
    {
        var headers = features.GetRequiredFeature<IHttpResponseFeature>().Headers;
        headers.ContentType = ContentType;
        SetStatus(headers, status);
    }

    /// <summary>Encodes bytes outside of printable ASCII, and the percent sign, as a percent sign and two hexadecimal digits.</summary>
    internal static string Escape(string text)
    {
        if (!text.AsSpan().ContainsAnyExceptInRange(' ', '~') && !text.Contains('%', StringComparison.Ordinal))
        {
            return text;
        }

        var escaped = new StringBuilder();
        foreach (var octet in Encoding.UTF8.GetBytes(text))
        {
            if (octet is < (byte)' ' or > (byte)'~' or (byte)'%')
            {
                escaped.Append('%').Append(octet.ToString("X2", System.Globalization.CultureInfo.InvariantCulture));
            }
            else
            {
                escaped.Append((char)octet);
            }
        }

        return escaped.ToString();
    }

    private static void SetStatus(IHeaderDictionary headers, Status status)
    {
        headers[StatusHeader] = ((int)status.StatusCode).ToString(System.Globalization.CultureInfo.InvariantCulture);
        headers[MessageHeader] = Escape(status.Detail);
    }

    private static async Task EndAsync(IFeatureCollection features, Task<Refusal?> writing)
    {
        if (await writing.ConfigureAwait(false) is { } refusal)
        {
            SetStatus(features.GetRequiredFeature<IHttpResponseTrailersFeature>().Trailers, EtcdErrors.Of(refusal));
        }
    }

    private static T Complete<T>(
        PipeReader body, MessageParser<T> parser, in ReadOnlySequence<byte> buffer, int length, Ticket call, MethodCounters counters)
        where T : class, IMessage<T>, IBufferMessage
    {
        CheckEnd(buffer, length);
        if (buffer.Length - PrefixBytes < length)
        {
            throw new RpcException(new Status(StatusCode.Internal, "grpc: the request ends before its message does"));
        }

        counters.OnReceivedBytes(length);
        call.HoldMessage(parser, buffer.Slice(PrefixBytes, length));
        var message = Parse(parser, buffer.Slice(PrefixBytes, length));
        body.AdvanceTo(buffer.End);
        return message;
    }

    private static void CheckEnd(in ReadOnlySequence<byte> buffer, int length)
    {
        if (buffer.Length - PrefixBytes > length)
        {
            throw new RpcException(new Status(StatusCode.Internal, "grpc: the request has more than one message"));
        }
    }

    private static int ReadPrefix(in ReadOnlySequence<byte> buffer, int bytesMax)
    {
        Span<byte> prefix = stackalloc byte[PrefixBytes];
        buffer.Slice(0, PrefixBytes).CopyTo(prefix);
        if (prefix[0] != 0)
        {
            throw new RpcException(new Status(
                StatusCode.Internal, "grpc: compressed flag set with identity or empty encoding"));
        }

        var length = BinaryPrimitives.ReadUInt32BigEndian(prefix[1..]);
        return length <= (uint)bytesMax
            ? (int)length
            : throw new RpcException(new Status(
                StatusCode.ResourceExhausted, $"grpc: received message larger than max ({length} vs. {bytesMax})"));
    }

    private static T Parse<T>(MessageParser<T> parser, in ReadOnlySequence<byte> bytes)
        where T : class, IMessage<T>, IBufferMessage
    {
        try
        {
            return parser.ParseFrom(bytes);
        }
        catch (InvalidProtocolBufferException damage)
        {
            throw new RpcException(new Status(StatusCode.Internal, $"grpc: error unmarshalling request: {damage.Message}"));
        }
    }
}
