using Coordination.Protocol.Etcd;
using Coordination.Server.Hosting;
using Google.Protobuf;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;

namespace Coordination.Server.Elastic;

/// <summary>Serves the watches and lease renewals of processes without a node as gRPC methods of the peer port. Thread-safe.</summary>
internal sealed class RemoteStreams(ElasticEndpoints endpoints) : IServiceMethodProvider<RemoteStreams>
{
    /// <summary>The peer port has etcd's Watch service, too, but that one has only the keys of single partitions.</summary>
    private const string ServiceName = "coordination.Processes";

    /// <summary>Returns the method of the peer port that carries one of etcd's methods.</summary>
    public static Method<TRequest, TResponse> OnPeerPort<TRequest, TResponse>(Method<TRequest, TResponse> method) =>
        new(method.Type, ServiceName, method.Name, method.RequestMarshaller, method.ResponseMarshaller);

    public static void AddTo(IServiceCollection services, ElasticEndpoints endpoints)
    {
        var streams = new RemoteStreams(endpoints);
        services.AddSingleton(streams).AddSingleton<IServiceMethodProvider<RemoteStreams>>(streams);
    }

    /// <inheritdoc/>
    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<RemoteStreams> context)
    {
        Add(context, "etcdserverpb.Watch", "Watch", WatchRequest.Parser, WatchResponse.Parser);
        Add(context, "etcdserverpb.Lease", "LeaseKeepAlive", LeaseKeepAliveRequest.Parser, LeaseKeepAliveResponse.Parser);
    }

    private static Marshaller<T> MarshallerOf<T>(MessageParser<T> parser)
        where T : IMessage<T> => Marshallers.Create<T>(static message => message.ToByteArray(), bytes => parser.ParseFrom(bytes));

    private static async Task CopyAsync<T>(IAsyncStreamReader<T> from, IAsyncStreamWriter<T> to, CancellationToken ended)
    {
        while (await from.MoveNext(ended))
        {
            await to.WriteAsync(from.Current, ended);
        }

        await ((to as IClientStreamWriter<T>)?.CompleteAsync() ?? Task.CompletedTask);
    }

    private void Add<TRequest, TResponse>(
        ServiceMethodProviderContext<RemoteStreams> context, string service, string name, MessageParser<TRequest> requests,
        MessageParser<TResponse> responses)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        var method = new Method<TRequest, TResponse>(
            MethodType.DuplexStreaming, service, name, MarshallerOf(requests), MarshallerOf(responses));
        context.AddDuplexStreamingMethod(OnPeerPort(method), [], (_, reader, writer, call) => RelayAsync(method, reader, writer, call));
    }

    private async Task RelayAsync<TRequest, TResponse>(
        Method<TRequest, TResponse> method, IAsyncStreamReader<TRequest> requests, IServerStreamWriter<TResponse> responses,
        ServerCallContext context)
        where TRequest : class
        where TResponse : class
    {
        var (calls, stopped) = endpoints.AdmitStream(context.GetHttpContext());
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        using var call = calls.AsyncDuplexStreamingCall(
            method, host: null, new CallOptions(ElasticEndpoints.LeaderRequired, cancellationToken: ended.Token));
        var sending = CopyAsync(requests, call.RequestStream, ended.Token);
        var receiving = CopyAsync(call.ResponseStream, responses, ended.Token);
        await Task.WhenAny(receiving, stopped);

        // The streams of the call must not be used after this method has returned.
        await ended.CancelAsync();
        await Task.WhenAll(sending, receiving).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!receiving.IsCompletedSuccessfully)
        {
            throw receiving.Exception?.InnerException as RpcException ?? new RpcException(NodeCalls.NotStarted);
        }
    }
}
