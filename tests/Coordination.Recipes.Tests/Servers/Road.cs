using System.Collections.Concurrent;
using Coordination.Protocol.Etcd;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;

namespace Coordination.Recipes.Tests.Servers;

/// <summary>
/// The calls of a client to real servers. A test can delay a write, and decide when it arrives and whether the client gets the response.
/// </summary>
public sealed class Road : Interceptor, IDisposable
{
    private readonly List<GrpcChannel> _channels = [];
    private readonly TaskCompletionSource _watching = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _probed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<string> _calls = new();
    private HeldWrite? _wanted;
    private volatile bool _isCut;

    /// <summary>Gets a task that completes when the client opens its first watch.</summary>
    public Task Watching => _watching.Task;

    /// <summary>Gets a task that completes when the client first checks the server of an open watch.</summary>
    public Task Probed => _probed.Task;

    /// <summary>Gets or sets a function that is called when the client sends the request for a lease.</summary>
    public Action? OnGrant { get; set; }

    /// <summary>Delays the next transaction that writes a key whose name contains the text.</summary>
    public HeldWrite Hold(string text) => _wanted = new HeldWrite(text);

    /// <summary>Delays the next transaction that deletes a key whose name contains the text.</summary>
    public HeldWrite HoldDeletion(string text) => _wanted = new HeldWrite(text, isDeletion: true);

    /// <summary>
    /// Returns the methods of the calls since the last time. It leaves out those that depend on time: renewals, probes, descriptions.
    /// </summary>
    public List<string> TakeCalls()
    {
        List<string> calls = [];
        while (_calls.TryDequeue(out var call))
        {
            calls.Add(call);
        }

        return calls;
    }

    /// <summary>Blocks all further requests. Open streams continue.</summary>
    public void Cut() => _isCut = true;

    public void Mend() => _isCut = false;

    public CallInvoker Open(Uri server)
    {
        var channel = GrpcChannel.ForAddress(server);
        _channels.Add(channel);
        return channel.Intercept(this);
    }

    public void Dispose() => _channels.ForEach(channel => channel.Dispose());

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
    {
        if (_isCut)
        {
            var broken = new RpcException(new Status(StatusCode.Unavailable, "The road is cut."));
            return new AsyncUnaryCall<TResponse>(
                Task.FromException<TResponse>(broken),
                Task.FromResult(Metadata.Empty),
                () => broken.Status,
                () => Metadata.Empty,
                () => { });
        }

        if (request is LeaseGrantRequest)
        {
            OnGrant?.Invoke();
        }

        if (request is MemberListRequest)
        {
            _probed.TrySetResult();
        }
        else if (request is not TxnRequest { Success: [{ RequestPut: not null }] })
        {
            _calls.Enqueue(context.Method.Name);
        }

        var wanted = _wanted;
        if (wanted is null || request is not TxnRequest write || !wanted.IsOf(write)
            || Interlocked.CompareExchange(ref _wanted, null, wanted) != wanted)
        {
            return continuation(request, context);
        }

        // A request that was sent arrives even if the client has cancelled it.
        var lasting = new ClientInterceptorContext<TRequest, TResponse>(
            context.Method, context.Host, context.Options.WithCancellationToken(default));
        return wanted.Take(() => continuation(request, lasting).ResponseAsync, context.Options.CancellationToken);
    }

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncDuplexStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        if (context.Method.Name == nameof(Watch))
        {
            _calls.Enqueue(context.Method.Name);
            _watching.TrySetResult();
        }

        return continuation(context);
    }
}
