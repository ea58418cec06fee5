using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// The scope of one activation of a grain. The client and the recipes call it from any thread. It runs their callbacks on the grain's
/// scheduler, and ends in four steps:
/// <list type="number">
/// <item>It cancels background work and waits for running callbacks, so that a leader stops before the next one starts.</item>
/// <item>It disposes locks and registrations. A lock that only loses its session would stay unavailable for its lock delay.</item>
/// <item>It disposes the remaining sessions, which removes waiters, consumers and parties of barriers.</item>
/// <item>It ends all watches.</item>
/// </list>
/// </summary>
internal sealed partial class ActivationScope(IGrainContext grain, ILoggerFactory loggers) : ClientScope, IDisposable
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly CancellationTokenSource _ended = new();
    private readonly HashSet<IAsyncDisposable> _held = [];
    private readonly HashSet<Task> _callbacks = [];
    private bool _isClosed;

    public override CancellationToken Ending => _ending.Token;

    public override void Add(IAsyncDisposable held)
    {
        lock (_lock)
        {
            if (!_isClosed)
            {
                _held.Add(held);
                return;
            }
        }

        _ = ReleaseAsync(held);
    }

    public override void Remove(IAsyncDisposable held)
    {
        lock (_lock)
        {
            _held.Remove(held);
        }
    }

    public override void ThrowIfEnded()
    {
        if (Volatile.Read(ref _isClosed))
        {
            throw CreateEndedException();
        }
    }

    public override void Cancel(CancellationTokenSource source) => grain.Scheduler.QueueAction(() =>
    {
        try
        {
            source.Cancel();
        }
        catch (AggregateException failure)
        {
            LogCallbackFailed(loggers.CreateLogger<ActivationScope>(), grain.GrainId, failure);
        }
    });

    public override async Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> callback, CancellationToken cancellationToken)
    {
        // The callback gets its own token, so that what it registers runs on the scheduler, too.
        var cancellation = new CancellationTokenSource();
        var start = new Task<Task<T>>(() => callback(cancellationToken.IsCancellationRequested ? cancellationToken : cancellation.Token));
        var running = start.Unwrap();
        lock (_lock)
        {
            ThrowIfEnded();
            _callbacks.Add(running);
        }

        try
        {
            using var link = cancellationToken.Register(() => Cancel(cancellation));
            grain.Scheduler.QueueTask(start);
            return await running.ConfigureAwait(false);
        }
        finally
        {
            // Ends what the callback has left running.
            Cancel(cancellation);
            lock (_lock)
            {
                _callbacks.Remove(running);
            }
        }
    }

    public override IAsyncEnumerable<T> LimitAsync<T>(IAsyncEnumerable<T> stream) =>
        ReadUntilEndedAsync(stream, CancellationToken.None);

    public override Task EndAsync() => EndAsync(CancellationToken.None);

    /// <summary>Releases everything. Can be called again.</summary>
    /// <param name="cancellationToken">Cancels the waits. The releases then continue in the background.</param>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        await _ending.CancelAsync().ConfigureAwait(false);
        Task[] callbacks;
        lock (_lock)
        {
            callbacks = [.. _callbacks];
        }

        await WaitAsync(callbacks).ConfigureAwait(false);
        await WaitAsync(Close().Where(static held => held is not LeaseSession).Select(ReleaseAsync)).ConfigureAwait(false);
        await WaitAsync(Close().Select(ReleaseAsync)).ConfigureAwait(false);
        await _ended.CancelAsync().ConfigureAwait(false);

        async Task WaitAsync(IEnumerable<Task> tasks) =>
            await Task.WhenAll(tasks).WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Releases everything in the background, without waiting for callbacks.</summary>
    public void Dispose() => _ = EndAsync(new CancellationToken(canceled: true));

    [LoggerMessage(EventId = 71, Level = LogLevel.Error, Message = "a callback that grain {Grain} registered on a token failed")]
    private static partial void LogCallbackFailed(ILogger logger, GrainId grain, Exception failure);

    private static Task ReleaseAsync(IAsyncDisposable held) => held.DisposeAsync().AsTask();

    /// <summary>Refuses new sessions and callbacks, and returns what is still held.</summary>
    private IAsyncDisposable[] Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            return [.. _held];
        }
    }

    private async IAsyncEnumerable<T> ReadUntilEndedAsync<T>(
        IAsyncEnumerable<T> stream, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _ended.Token);
        var items = stream.GetAsyncEnumerator(limit.Token);
        await using var disposal = items.ConfigureAwait(false);
        while (await MoveNextAsync().ConfigureAwait(false))
        {
            yield return items.Current;
        }

        async ValueTask<bool> MoveNextAsync()
        {
            try
            {
                return await items.MoveNextAsync().ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (_ended.IsCancellationRequested)
            {
                throw CreateEndedException();
            }
        }
    }

    private ObjectDisposedException CreateEndedException() =>
        new(nameof(CoordinationClient), $"Grain {grain.GrainId} was deactivated, or has disposed its client.");
}
