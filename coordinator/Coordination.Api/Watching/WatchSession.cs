using System.IO.Pipelines;
using System.Threading.Channels;
using Coordination.Api.Applications;
using Coordination.Api.Calls;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Watching;
using Coordination.StateMachine.Mvcc.Index;
using Grpc.Core;

namespace Coordination.Api.Watching;

/// <summary>
/// One client stream of the Watch service. Requests of the client, batches of events from partitions and changes of the partition map are
/// messages in one queue. One loop handles them, owns all state (<see cref="SessionWatches"/>) and writes the responses.
/// </summary>
/// <remarks>
/// Memory is limited, because the next message of a source is only requested when the last one was handled: there is at most one request of
/// the client, and one batch of each partition. While a slow client does not read, the loop waits in the middle of a batch, and partitions
/// stop sending events to this session.
/// </remarks>
internal sealed class WatchSession
{
    /// <summary>The number of notices that are translated before their responses are written.</summary>
    private const int TranslatedMax = 512;

    /// <summary>The number of bytes that a client in this process gets at once.</summary>
    private const int LocalPartBytes = 16 << 10;

    /// <summary>The loop yields after this many requests, because buffered ones never make it wait.</summary>
    private const int RequestsPerTurn = 256;

    // The loop continues on the thread that adds a message, which saves a switch of threads for each batch.
    private readonly Channel<SessionInput> _inputs = Channel.CreateUnbounded<SessionInput>(
        new UnboundedChannelOptions { SingleReader = true, AllowSynchronousContinuations = true });

    private readonly IWatchFeeds _sources;
    private readonly IAsyncStreamReader<WatchRequest> _requests;
    private readonly PipeWriter _output;
    private readonly WatchOwner _client;
    private readonly CancellationTokenSource _ending;
    private readonly WatchResponseWriter _writer;
    private readonly PartitionFeeds _feeds;
    private readonly SessionWatches _watches;
    private readonly Func<IEnumerable<KeyRange>> _findRanges;
    private Task<bool> _reading = Task.FromResult(false);
    private Task? _mapChange;
    private long _requestCount;
    private bool _hasRequest;
    private bool _hasEnded;

    /// <summary>Creates a session.</summary>
    /// <param name="sources">Opens feeds of partitions.</param>
    /// <param name="requests">The requests of the client.</param>
    /// <param name="output">Receives the responses as messages of a gRPC stream.</param>
    /// <param name="identity">The identity for response headers.</param>
    /// <param name="client">The client.</param>
    /// <param name="time">For the delay of clients that need one.</param>
    /// <param name="ending">Ends the session when it is canceled. The session cancels it when it ends.</param>
    public WatchSession(
        IWatchFeeds sources, IAsyncStreamReader<WatchRequest> requests, PipeWriter output, NodeIdentity identity, WatchOwner client,
        TimeProvider time, CancellationTokenSource ending)
    {
        _sources = sources;
        _requests = requests;
        _output = output;
        _client = client;
        _ending = ending;
        _writer = new WatchResponseWriter(identity.ClusterId, identity.MemberId);
        _feeds = new PartitionFeeds(sources, feed => Add(new SessionInput(SessionInputKind.Batch, feed)), () => _ = ending.CancelAsync());
        var delay = new StartDelay(time);
        _watches = new SessionWatches(sources, _feeds, client, client.ListensLate
            ? watch => AddAfter(delay.WaitAsync(ending.Token), new SessionInput(SessionInputKind.Start, Watch: watch))
            : null);
        _findRanges = () => FindOpen().Select(static watch => watch.Range);
    }

    /// <inheritdoc cref="SessionWatches.FindOpen"/>
    public WatchCreation[] FindOpen() => _watches.FindOpen();

    /// <summary>Runs the session until it is canceled, the client has left, or the replica of partition 0 has stopped.</summary>
    /// <exception cref="RpcException">A request could not be read, or the user may no longer have its watches.</exception>
    public async Task RunAsync()
    {
        // On another thread: the loop must not continue inside a call that cancels something.
        await using var registration = _ending.Token.UnsafeRegister(
            static inputs => ThreadPool.UnsafeQueueUserWorkItem(
                static inputs => inputs.TryComplete(), (ChannelWriter<SessionInput>)inputs!, preferLocal: false),
            _inputs.Writer).ConfigureAwait(false);
        try
        {
            _feeds.FindOrOpen(0);
            ReadRequest();
            await RunLoopAsync().ConfigureAwait(false);
        }
        catch (Exception) when (_ending.IsCancellationRequested)
        {
            // Reading and writing fail because the call has ended.
        }
        finally
        {
            _feeds.Close();
            if (_writer.HasRest)
            {
                _client.Abort?.Invoke();
            }

            await _ending.CancelAsync().ConfigureAwait(false);
            await ((Task)_reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task RunLoopAsync()
    {
        while (await _inputs.Reader.WaitToReadAsync().ConfigureAwait(false))
        {
            while (_inputs.Reader.TryRead(out var input))
            {
                foreach (var responses in await HandleAsync(input).ConfigureAwait(false))
                {
                    // Not in a separate method, whose state would be allocated whenever the connection is busy.
                    for (var left = responses; !left.IsEmpty;)
                    {
                        _writer.PartBytes = _client.Account?.PartBytes ?? LocalPartBytes;
                        left = left[_writer.Write(_output, left.Span, _sources.GetClientTerm((input.Feed ?? _feeds.Default).Term))..];
                        _client.OnSent(_writer.Responses, _writer.Bytes);
                        do
                        {
                            _writer.WriteRest(_output);
                            if ((await _output.FlushAsync(_ending.Token).ConfigureAwait(false)).IsCompleted)
                            {
                                return;
                            }
                        }
                        while (_writer.HasRest);
                    }

                    _watches.ClearResponses();
                }

                if (_hasEnded || _ending.IsCancellationRequested)
                {
                    return;
                }
            }
        }
    }

    /// <summary>
    /// Handles a message. The caller sends each part of the responses before it requests the next one. Awaited tasks are complete, and
    /// throw if their source has failed.
    /// </summary>
    private async ValueTask<IEnumerable<ReadOnlyMemory<WatchDelivery>>> HandleAsync(SessionInput input)
    {
        switch (input)
        {
            case { Kind: SessionInputKind.Batch, Feed: { } feed }:
                var batch = await feed.Batch.ConfigureAwait(false);
                _client.Access?.Check(_findRanges);
                return HandleBatch(feed, batch);
            case { Kind: SessionInputKind.Request }:
                if (++_requestCount % RequestsPerTurn == 0)
                {
                    await Task.Yield();
                }

                _hasRequest = await _reading.ConfigureAwait(false);
                if (_hasRequest)
                {
                    _client.OnReceived(_requests.Current);
                }

                break;
            case { Kind: SessionInputKind.MapChange }:
                await (_mapChange ?? Task.CompletedTask).ConfigureAwait(false);
                _mapChange = null;
                _feeds.PlaceWaiting();
                break;
            case { Kind: SessionInputKind.Start, Watch: { } watch }:
                _watches.Start(watch);
                break;
            default:
                throw new InvalidOperationException($"A message of the kind {input.Kind} has no content.");
        }

        Continue();
        return [_watches.Responses];
    }

    private IEnumerable<ReadOnlyMemory<WatchDelivery>> HandleBatch(PartitionFeed feed, ReadOnlyMemory<WatchDelivery> batch)
    {
        var hasFeedEnded = batch.IsEmpty;
        while (!batch.IsEmpty)
        {
            var direct = feed.CountDirect(batch.Span);
            var handled = direct > 0 ? direct : Translate(feed, batch.Span);
            yield return direct > 0 ? batch[..direct] : _watches.Responses;
            batch = batch[handled..];
        }

        if (!hasFeedEnded)
        {
            feed.RequestBatch();
        }
        else if (feed.Partition != 0)
        {
            _feeds.OnEnded(feed);
        }
        else
        {
            // The replica on this member has stopped.
            _hasEnded = true;
            yield break;
        }

        Continue();
        yield return _watches.Responses;
    }

    private int Translate(PartitionFeed feed, ReadOnlySpan<WatchDelivery> batch)
    {
        var count = Math.Min(batch.Length, TranslatedMax);
        foreach (ref readonly var delivery in batch[..count])
        {
            _watches.Handle(feed, delivery);
        }

        return count;
    }

    /// <summary>Does what the last message may have made possible or necessary.</summary>
    private void Continue()
    {
        if (_hasRequest && _watches.TryHandle(_requests.Current))
        {
            ReadRequest();
        }

        _watches.CompleteProgress();
        if (_feeds.HasWaiting && _mapChange is null)
        {
            _mapChange = _sources.WaitForChangeAsync(_ending.Token);
            AddAfter(_mapChange, new SessionInput(SessionInputKind.MapChange));
        }
    }

    private void ReadRequest()
    {
        _hasRequest = false;
        _reading = ReadWhenDueAsync();
        AddAfter(_reading, new SessionInput(SessionInputKind.Request));
    }

    /// <summary>Waits outside the loop, so the events of existing watches are not delayed.</summary>
    private async Task<bool> ReadWhenDueAsync()
    {
        var hasRequest = await _requests.MoveNextOrLeaveAsync(_ending.Token).ConfigureAwait(false);
        if (hasRequest && _requests.Current.CreateRequest is { } create)
        {
            if (_client.Account is { } account)
            {
                await account.ThrottleWatchAsync().ConfigureAwait(false);
            }

            // Such a watch is refused, but the client may have just joined or dropped a partition through another member.
            if (create.StartRevision > 0 && _sources.Map is { IsSingle: false } map
                && map.Split(WatchTranslation.ToCreation(create).Range).Count > 1)
            {
                await _sources.CatchUpAsync().ConfigureAwait(false);
            }
        }

        return hasRequest;
    }

    private void Add(SessionInput input) => _inputs.Writer.TryWrite(input);

    private void AddAfter(Task completed, SessionInput input)
    {
        if (completed.IsCompleted)
        {
            Add(input);
        }
        else
        {
            completed.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(() => Add(input));
        }
    }
}
