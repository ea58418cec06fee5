using System.Threading.Channels;
using Coordination.Protocol.Etcd;
using Coordination.Silo.Contracts;
using Grpc.Core;

namespace Coordination.Orleans;

/// <summary>
/// Implements a duplex stream with grain calls. It sends requests in batches, and receives responses by long polling. The first request
/// selects the member. If a call fails, the stream fails, and the client opens a new one. It supports one reader and one writer.
/// </summary>
internal sealed class GrainStream<TRequest, TResponse> : IClientStreamWriter<TRequest>, IAsyncStreamReader<TResponse>, IDisposable
{
    /// <summary>The limit of queued requests, and of the requests in one batch.</summary>
    private const int RequestsMax = 128;

    /// <summary>The timeout of a call, in addition to the polling time. A call through a failed gateway gets no response.</summary>
    private static readonly TimeSpan TripMax = TimeSpan.FromSeconds(3);

    private readonly Guid _id = Guid.NewGuid();
    private readonly Channel<TRequest> _requests = Channel.CreateBounded<TRequest>(RequestsMax);
    private readonly TaskCompletionSource<MemberLink?> _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Queue<byte[]> _responses = new();
    private readonly StoreRoutes _routes;
    private readonly Method<TRequest, TResponse> _method;
    private readonly CancellationTokenSource _ended;
    private readonly CancellationToken _endedToken;
    private volatile RpcException? _failure;
    private volatile MemberLink? _link;
    private long _round;
    private int _disposals;

    public GrainStream(StoreRoutes routes, Method<TRequest, TResponse> method, CallOptions options)
    {
        _routes = routes;
        _method = method;
        _ended = CancellationTokenSource.CreateLinkedTokenSource(options.CancellationToken);
        _endedToken = _ended.Token;
        _ = SendAllAsync(options);
    }

    /// <inheritdoc/>
    public TResponse Current { get => field ?? throw new InvalidOperationException("Nothing was read."); private set; }

    /// <inheritdoc/>
    public WriteOptions? WriteOptions { get; set; }

    /// <inheritdoc/>
    public Task WriteAsync(TRequest message) => WriteAsync(message, CancellationToken.None);

    /// <inheritdoc/>
    public async Task WriteAsync(TRequest message, CancellationToken cancellationToken)
    {
        // After a failure the request is dropped, and the next read throws the reason.
        while (!_requests.Writer.TryWrite(message) && await _requests.Writer.WaitToWriteAsync(cancellationToken).ConfigureAwait(false))
        {
        }
    }

    /// <inheritdoc/>
    /// <remarks>This does not notify the member. <see cref="Dispose"/> closes the stream there.</remarks>
    public Task CompleteAsync()
    {
        _requests.Writer.TryComplete();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        while (_responses.Count == 0)
        {
            var reply = await ReceiveAsync(cancellationToken).ConfigureAwait(false);
            if (reply.Outcome != StoreOutcome.Done)
            {
                return reply is { Outcome: StoreOutcome.Ended, Code: (int)StatusCode.OK } ? false : throw GrainFailures.Of(reply);
            }

            Array.ForEach(reply.Messages, _responses.Enqueue);
        }

        Current = Messages.Decode(_method.ResponseMarshaller, _responses.Dequeue());
        return true;
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _disposals, 1) != 0)
        {
            return;
        }

        _ended.Cancel();
        _ended.Dispose();
        if (_link is { } link)
        {
            _ = CloseAsync(link);
        }
    }

    private async Task CloseAsync(MemberLink link)
    {
        try
        {
            await link.GetGrain(0).CloseAsync(_id).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // Orleans has stopped, or the member is unreachable. The member closes the stream after its idle timeout.
        }
    }

    private async Task<StoreReply> ReceiveAsync(CancellationToken cancellationToken)
    {
        if (await _opened.Task.WaitAsync(cancellationToken).ConfigureAwait(false) is not { } link)
        {
            throw _failure!;
        }

        var round = _round++;
        return await CallAsync(link, grain => grain.ReceiveAsync(_id, round), StoreGrains.ReceiveWait + TripMax, cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task SendAllAsync(CallOptions options)
    {
        try
        {
            for (var sent = 0L; await _requests.Reader.WaitToReadAsync(_endedToken).ConfigureAwait(false);)
            {
                var link = _link ??= await ChooseAsync().ConfigureAwait(false);
                List<byte[]> batch = [];
                while (batch.Count < RequestsMax && _requests.Reader.TryRead(out var request))
                {
                    batch.Add(Messages.Encode(request));
                }

                var (call, before) = (Messages.CallOf(_method, options, [.. batch]), sent);
                var reply = await CallAsync(link, grain => grain.SendAsync(_id, before, call), TripMax, default).ConfigureAwait(false);
                sent += reply.Outcome == StoreOutcome.Done ? batch.Count : throw GrainFailures.Of(reply);
                _opened.TrySetResult(link);
            }
        }
        catch (Exception failure)
        {
            _failure = failure as RpcException ?? new RpcException(Status.DefaultCancelled);
            _requests.Writer.TryComplete();
            _opened.TrySetResult(null);
            Dispose();
        }
    }

    /// <summary>Selects a member for the first request. Streams always use its grain of partition 0, which is never deleted.</summary>
    private async Task<MemberLink> ChooseAsync()
    {
        _requests.Reader.TryPeek(out var first);
        return (await _routes.ChooseAsync(GrainCalls.KeyOf(first).Memory, needsLeader: first is not WatchRequest, _endedToken)
            .ConfigureAwait(false)).Link;
    }

    private async Task<StoreReply> CallAsync(
        MemberLink link, Func<IStoreGrain, Task<StoreReply>> call, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(timeout, _routes.Time);
        using var any = CancellationTokenSource.CreateLinkedTokenSource(late.Token, _endedToken, cancellationToken);
        try
        {
            any.Token.ThrowIfCancellationRequested();
            return await link.CallAsync(0, call, any.Token).ConfigureAwait(false);
        }
        catch (Exception) when (any.IsCancellationRequested)
        {
            throw _failure ?? (late.IsCancellationRequested
                ? GrainFailures.Interrupted($"member {link.Member:x}: no response in time")
                : new RpcException(Status.DefaultCancelled));
        }
    }
}
