using System.Buffers;
using System.Collections.Concurrent;
using System.Threading.Channels;
using Coordination.Api.Admission;
using Coordination.Api.Calls;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Grains;

/// <summary>
/// Maps gRPC paths to methods that take and return encoded messages, for grains. All methods are added before the node serves clients.
/// </summary>
internal sealed class GrainMethods(EtcdServiceOptions options, ClientMemory memory, OverloadGate gate)
{
    private readonly ConcurrentDictionary<string, Func<byte[], IFeatureCollection, Task<byte[]>>> _unary = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, EncodedStream> _streams = new(StringComparer.Ordinal);

    /// <summary>A method with streams of encoded messages in both directions.</summary>
    public delegate Task EncodedStream(
        ChannelReader<byte[]> requests, ChannelWriter<byte[]> responses, IFeatureCollection features, CancellationToken left);

    /// <summary>Adds a unary method.</summary>
    public void Add<TRequest, TResponse>(
        MethodBinding binding, MessageParser<TRequest> parser, Func<TRequest, IFeatureCollection, ValueTask<TResponse>> method)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        _unary[binding.FullName] = async (request, features) =>
        {
            using var ticket = new Ticket(memory, binding.Policy, Entrance.Grain, features);
            await AdmitAsync(ticket, request.Length).ConfigureAwait(false);
            ticket.Enter();
            return Encode(await method(Parse(parser, request, binding.Counters), features).ConfigureAwait(false), binding.Counters);
        };

    /// <summary>Adds a method with streams in both directions.</summary>
    /// <param name="path">The path of the method.</param>
    /// <param name="counters">Counts the bytes; null if the method counts them.</param>
    /// <param name="parser">Parses the requests.</param>
    /// <param name="method">Serves a call.</param>
    public void AddStream<TRequest, TResponse>(
        string path, MethodCounters? counters, MessageParser<TRequest> parser,
        Func<IAsyncStreamReader<TRequest>, IServerStreamWriter<TResponse>, IFeatureCollection, CancellationToken, Task> method)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        _streams[path] = async (requests, responses, features, left) =>
        {
            using var ticket = new Ticket(memory, CallPolicies.Of(path), Entrance.Stream, features);
            await AdmitAsync(ticket, length: null).ConfigureAwait(false);
            ticket.Enter();
            await method(
                new Requests<TRequest>(requests, request => Parse(parser, request, counters)),
                new Responses<TResponse>(responses, response => Encode(response, counters), left), features, left).ConfigureAwait(false);
        };

    /// <exception cref="RpcException">The path is unknown.</exception>
    public Func<byte[], IFeatureCollection, Task<byte[]>> GetUnary(string path) =>
        _unary.GetValueOrDefault(path) ?? throw EtcdErrors.Refuse(UnknownCalls.Describe(path));

    /// <exception cref="RpcException">The path is unknown.</exception>
    public EncodedStream GetStream(string path) =>
        _streams.GetValueOrDefault(path) ?? throw EtcdErrors.Refuse(UnknownCalls.Describe(path));

    private static byte[] Encode(IMessage response, MethodCounters? counters)
    {
        var bytes = response.ToByteArray();
        counters?.OnSentBytes(bytes.Length);
        return bytes;
    }

    private async ValueTask AdmitAsync(Ticket ticket, long? length)
    {
        if (!ticket.TryOpen())
        {
            throw EtcdErrors.Refuse(EtcdErrors.TooManyRequests);
        }

        try
        {
            await ticket.WaitForTurnAsync(gate, length).ConfigureAwait(false);
        }
        catch (RefusedException refused)
        {
            throw EtcdErrors.Refuse(refused.Refusal);
        }
    }

    private T Parse<T>(MessageParser<T> parser, byte[] request, MethodCounters? counters)
        where T : class, IMessage<T>
    {
        if (request.Length > options.MessageBytesMax)
        {
            throw new RpcException(new Status(
                StatusCode.ResourceExhausted, $"grpc: received message larger than max ({request.Length} vs. {options.MessageBytesMax})"));
        }

        counters?.OnReceivedBytes(request.Length);
        Ticket.Current?.HoldMessage(parser, new ReadOnlySequence<byte>(request));
        try
        {
            return parser.ParseFrom(request);
        }
        catch (InvalidProtocolBufferException damage)
        {
            throw new RpcException(new Status(StatusCode.Internal, $"grpc: error unmarshalling request: {damage.Message}"));
        }
    }

    private sealed class Requests<T>(ChannelReader<byte[]> requests, Func<byte[], T> parse) : IAsyncStreamReader<T>
    {
        public T Current { get => field ?? throw new InvalidOperationException("Nothing was read."); private set; }

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            if (!await requests.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
            {
                return false;
            }

            Current = parse(await requests.ReadAsync(cancellationToken).ConfigureAwait(false));
            return true;
        }
    }

    private sealed class Responses<T>(ChannelWriter<byte[]> responses, Func<T, byte[]> encode, CancellationToken left)
        : IServerStreamWriter<T>
    {
        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(T message) => WriteAsync(message, left);

        public Task WriteAsync(T message, CancellationToken cancellationToken) =>
            responses.WriteAsync(encode(message), cancellationToken).AsTask();
    }
}
