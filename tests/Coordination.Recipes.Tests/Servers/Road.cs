using System.Collections.Concurrent;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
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
    private readonly ConcurrentQueue<IDisposable> _lockStreams = new();
    private HeldWrite? _wanted;
    private TaskCompletionSource<LockStreamRequest>? _lostAcquisition;
    private volatile RpcException? _streamRefusal;
    private volatile bool _isCut;
    private int _streamedRenewals;

    /// <summary>Gets a task that completes when the client opens its first watch.</summary>
    public Task Watching => _watching.Task;

    /// <summary>Gets a task that completes when the client first checks the server of an open watch.</summary>
    public Task Probed => _probed.Task;

    /// <summary>Gets or sets a function that is called when the client sends the request for a lease.</summary>
    public Action? OnGrant { get; set; }

    /// <summary>Gets the number of renewals that were sent on lock streams.</summary>
    public int StreamedRenewals => Volatile.Read(ref _streamedRenewals);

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

    /// <summary>Drops the next message of a lock stream that has an acquisition, and returns it.</summary>
    public Task<LockStreamRequest> LoseAcquisition() => (_lostAcquisition = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>Breaks the open lock streams.</summary>
    /// <param name="refusal">The status of later ones; null to serve them.</param>
    public void BreakLockStreams(Status? refusal = null)
    {
        _streamRefusal = refusal is { } status ? new RpcException(status) : null;
        for (var open = _lockStreams.Count; open > 0 && _lockStreams.TryDequeue(out var stream); open--)
        {
            stream.Dispose();
        }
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

        if (typeof(TRequest) != typeof(LockStreamRequest))
        {
            return continuation(context);
        }

        var call = _streamRefusal is { } refusal ? throw new RpcException(refusal.Status) : continuation(context);
        _lockStreams.Enqueue(call);
        return new(
            new LossyWriter<TRequest>(call.RequestStream, this), call.ResponseStream, call.ResponseHeadersAsync, call.GetStatus,
            call.GetTrailers, call.Dispose);
    }

    private sealed class LossyWriter<T>(IClientStreamWriter<T> requests, Road road) : IClientStreamWriter<T>
    {
        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

        public Task WriteAsync(T message, CancellationToken cancellationToken)
        {
            var request = (LockStreamRequest)(object)message!;
            Interlocked.Add(ref road._streamedRenewals, request.Operations.Count(static operation => operation.Renew is not null));
            return request.Operations is [{ Acquire: not null }] && road._lostAcquisition?.TrySetResult(request) == true
                ? Task.CompletedTask
                : requests.WriteAsync(message, cancellationToken);
        }

        public Task CompleteAsync() => requests.CompleteAsync();
    }
}
