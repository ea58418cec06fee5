using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Coordination.Api.Timelines.Keeping;
using Coordination.Api.Timelines.Recording;
using Coordination.Replication.Observing;
using Coordination.Storage.Files;

namespace Coordination.Api.Timelines;

/// <summary>
/// Owns the thread that records, saves and reads a member's timelines. Replicas only add to its bounded inbox, so neither an exception nor
/// a hung disk reaches them. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA2213", Justification = "The event and the source have no handle, and replicas can still use them.")]
internal sealed partial class TimelineKeeper : IAsyncDisposable
{
    private const int CallsMax = 64;

    /// <summary>How often an idle member saves its time, and how long it waits after a failed write.</summary>
    private const int SaveTicks = 30;

    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1);

    /// <summary>A later tick shows that the process was paused, so that it applies writes late.</summary>
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);

    private readonly TimelineOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly TimelineInbox _inbox;
    private readonly TimelineStore _store;
    private readonly ConcurrentQueue<Action> _calls = new();
    private readonly ManualResetEventSlim _wake = new(initialState: false, spinCount: 0);
    private readonly CancellationTokenSource _stopping = new();
    private volatile ITimelineHost? _host;
    private Task _running = Task.CompletedTask;
    private int _ticksSinceSave;
    private bool _isUnsaved;

    public TimelineKeeper(TimelineOptions options, TimeProvider time, ILogger logger)
    {
        (_options, _time, _logger) = (options, time, logger);
        _inbox = new TimelineInbox(options.InboxBytes, _wake.Set);
        _store = new TimelineStore(options);
    }

    /// <summary>Gets the times since which this member should copy the records of others.</summary>
    public MissedTimes Missed { get; } = new();

    private long Now => _time.GetUtcNow().ToUnixTimeMilliseconds();

    public IReplicaObserver CreateFeed(uint partition) => new ReplicaFeed(partition, _inbox, _time);

    /// <summary>Starts the thread, which reads the file first.</summary>
    public void Start(ITimelineHost host, IFileSystem files, string directory, ulong cluster)
    {
        _host = host;
        _running = Task.Factory.StartNew(
            () => Run(host, new TimelineFile(files, directory, cluster, _options)), CancellationToken.None,
            TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Answers a question with all writes that were applied before. Returns null if too many wait, or it fails.</summary>
    public Task<TimelinePart?> AnswerAsync(TimelineQuestion question) =>
        RunAsync(store => new Serving.TimelineAnswers(store, _host!, Now).Answer(question));

    /// <summary>Runs a function on the thread. Returns null if too many wait, or it fails. Wait with a timeout: a disk can hang.</summary>
    public Task<T?> RunAsync<T>(Func<TimelineStore, T> call)
        where T : class
    {
        if (_calls.Count >= CallsMax || _stopping.IsCancellationRequested)
        {
            return Task.FromResult<T?>(null);
        }

        var result = new TaskCompletionSource<T?>(TaskCreationOptions.RunContinuationsAsynchronously);
        _calls.Enqueue(() =>
        {
            Guard(() => result.SetResult(call(_store)));
            result.TrySetResult(null);
        });
        _wake.Set();
        return result.Task;
    }

    /// <summary>Records and saves the remaining inputs. Call it after the replicas have stopped.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        _wake.Set();
        await _running.WaitAsync(StopTimeout, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void Run(ITimelineHost host, TimelineFile file)
    {
        Thread.CurrentThread.Name = "timelines";
        var recorder = new TimelineRecorder(_store, host, _options, _logger) { Missed = Missed.Add, Stopping = _stopping.Token };
        Guard(() => Load(file));
        var ticked = Stopwatch.GetTimestamp();
        for (var isLast = false; !isLast;)
        {
            _wake.Wait(1 + Math.Max(0, (int)(TickInterval - Stopwatch.GetElapsedTime(ticked)).TotalMilliseconds));
            _wake.Reset();
            isLast = _stopping.IsCancellationRequested;

            // Only calls from before this point run, so they see all earlier writes.
            var calls = _calls.Count;
            var elapsed = Stopwatch.GetElapsedTime(ticked);
            if (elapsed >= PauseMin)
            {
                Guard(() => recorder.OnMissed(_store.Now, Now));
            }

            Guard(() => recorder.Record(_inbox.TakeAll()));
            var isTick = elapsed >= TickInterval || isLast;
            if (isTick || calls > 0)
            {
                Guard(recorder.Publish);
            }

            if (isTick)
            {
                ticked = Stopwatch.GetTimestamp();
                Guard(() => Tick(recorder));
                Guard(() => Save(file, host, isLast));
            }

            while (calls-- > 0 && _calls.TryDequeue(out var call))
            {
                call();
            }
        }

        Guard(file.Dispose);
    }

    private void Load(TimelineFile file)
    {
        _store.Tick(Now);
        if (!file.Load(_store))
        {
            LogDamaged(_logger, TimelineFile.Name);
        }
    }

    private void Tick(TimelineRecorder recorder)
    {
        _store.Tick(Now);
        recorder.Tick(_store.Now);
    }

    private void Save(TimelineFile file, ITimelineHost host, bool isLast)
    {
        if (++_ticksSinceSave < SaveTicks && !isLast && (_isUnsaved || _store.IsSaved))
        {
            // The changes that wait for a working disk must not grow.
            _store.TakeUnsaved();
            return;
        }

        _ticksSinceSave = 0;
        try
        {
            if (host.ReadUsableDiskBytes() < _options.SpareDiskBytes)
            {
                file.Skip(_store);
                ReportUnsaved("the disk is nearly full");
                return;
            }

            file.Save(_store);
            _isUnsaved = false;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            ReportUnsaved(failure.Message);
        }
    }

    private void ReportUnsaved(string reason)
    {
        if (!_isUnsaved)
        {
            _isUnsaved = true;
            LogUnsaved(_logger, reason);
        }
    }

    private void Guard(Action step)
    {
        try
        {
            step();
        }
        catch (Exception failure)
        {
            // Timelines only inform people. The member continues, and so does this thread.
            LogFailed(_logger, failure);
        }
    }

    [LoggerMessage(3901, LogLevel.Warning, "the file {File} is damaged, or from another cluster; copying what it lacks from other members")]
    private static partial void LogDamaged(ILogger logger, string file);

    [LoggerMessage(3902, LogLevel.Warning, "cannot save the timelines; they stay in memory until that succeeds: {Reason}")]
    private static partial void LogUnsaved(ILogger logger, string reason);

    [LoggerMessage(3903, LogLevel.Warning, "a step for the timelines failed; they can lack entries")]
    private static partial void LogFailed(ILogger logger, Exception failure);
}
