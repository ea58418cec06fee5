using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>
/// A hosted service that runs a job at its times, unless another process does. The store decides who starts a run, so it does not matter
/// whether the clocks of machines agree, or when a process is paused.
/// </summary>
internal sealed partial class ScheduledJobService : BackgroundService
{
    private static readonly TimeSpan RetryDelayMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromSeconds(30);

    /// <summary>A run that starts later than this is a missed one.</summary>
    private static readonly TimeSpan LateMax = TimeSpan.FromMinutes(1);

    /// <summary>The wall clock is read again after this time: it can be set, and timers stand still while a machine sleeps.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(30);

    /// <summary>A run that is further in the future was started by a machine with a wrong clock, and must not block the job.</summary>
    private static readonly TimeSpan ClockErrorMax = TimeSpan.FromDays(1);

    private readonly CoordinationNamespace _store;
    private readonly string _name;
    private readonly ScheduledJobSettings _settings;
    private readonly JobSchedule _schedule;
    private readonly JobRuns _runs;
    private readonly Func<ScheduledRun, CancellationToken, Task> _work;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    /// <summary>A process stores its schedule only once, because processes with two schedules run during a deployment.</summary>
    private bool _isScheduleStored;
    private bool _isApplicationStored;
    private string? _otherApplication;

    public ScheduledJobService(
        CoordinationNamespace store,
        string name,
        ScheduledJobSettings settings,
        Func<ScheduledRun, CancellationToken, Task> work,
        TimeProvider time,
        ILogger logger)
    {
        _store = store;
        _name = name;
        _settings = settings;
        (var schedule, var error) = JobSchedule.Read(settings.Schedule, settings.TimeZone);
        _schedule = schedule ?? throw new ArgumentException(error, nameof(settings));
        _runs = new JobRuns(store, name, time);
        _work = work;
        _time = time;
        _logger = logger;
    }

    /// <summary>Gets a token that is cancelled when the host begins to stop, which can be long before it stops this service.</summary>
    public CancellationToken HostStopping { get; init; }

    /// <summary>Gets the name of the host's application; null if the job may be shared with others.</summary>
    public string? Application { get; init; }

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        LogSchedule();

        // The steps retry outages. A failure is a refusal, for example of a user without permission, which people can correct.
        var backoff = new Backoff(RetryDelayMin, RetryDelayMax, _time);
        return backoff.RunAsync(
            ScheduleAsync, failure => Log.CannotSchedule(_logger, _name, backoff.Pause.TotalSeconds, failure), stoppingToken);

        async Task ScheduleAsync(CancellationToken token)
        {
            while (!token.IsCancellationRequested)
            {
                await StepAsync(token).ConfigureAwait(false);
                backoff.Reset();
            }
        }
    }

    private void LogSchedule()
    {
        var next = _schedule.ListNext(_time.GetUtcNow()).Take(3)
            .Select(static time => time.ToString("ddd yyyy-MM-dd HH:mm:ss zzz", CultureInfo.InvariantCulture));
        var times = string.Join(", ", next.DefaultIfEmpty("none"));
        Log.NextTimes(_logger, _name, times);
        if (_schedule.NeedsBothDays)
        {
            Log.BothDays(_logger, _name, _settings.Schedule);
        }
    }

    /// <summary>Starts the run that is due, or waits until there can be one.</summary>
    private async Task StepAsync(CancellationToken stoppingToken)
    {
        var state = await _runs.ReadAsync(stoppingToken).ConfigureAwait(false);
        await CheckApplicationAsync(state, stoppingToken).ConfigureAwait(false);
        var now = _time.GetUtcNow();
        var schedule = $"{_settings.Schedule.Trim()}\n{_settings.TimeZone}";
        _isScheduleStored |= state.Schedule == schedule;
        if (state.Last is null || !_isScheduleStored)
        {
            _isScheduleStored = await _runs.TryBeginAsync(state, schedule, state.GetStartOfNewSchedule(now), stoppingToken)
                .ConfigureAwait(false);
        }
        else if (FindPending(state, now) is not { } run)
        {
            await WaitAsync(state, _schedule.FindNext(now) ?? DateTimeOffset.MaxValue, stoppingToken).ConfigureAwait(false);
        }
        else if (state.IsRunning)
        {
            await _runs.AwaitEndAsync(stoppingToken).ConfigureAwait(false);
        }
        else if (HostStopping.IsCancellationRequested)
        {
            // The run would be cancelled soon.
            Log.LeftToOthers(_logger, run.Time, _name);
            await Task.Delay(Timeout.Infinite, stoppingToken).ConfigureAwait(false);
        }
        else if (_settings.MissedRuns == MissedRuns.Skip && run is { Attempt: 1, IsRequested: false } && now - run.Time > LateMax)
        {
            if (await _runs.TrySkipAsync(state, run.Time, stoppingToken).ConfigureAwait(false))
            {
                RecipeTelemetry.JobRan(_name, TimeSpan.Zero, JobRunDocument.Skipped);
                Log.Skipped(_logger, run.Time, _name);
            }
        }
        else
        {
            await StartAsync(state, run, stoppingToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Reports another application that has a job with this name. The keys cannot contain the application's name instead: processes of the
    /// previous release would not see them, and every run would start twice during an upgrade.
    /// </summary>
    private async Task CheckApplicationAsync(JobState state, CancellationToken stoppingToken)
    {
        if (Application is not { Length: > 0 } own)
        {
            return;
        }

        if (state.Application is { } other && other != own && other != _otherApplication)
        {
            _otherApplication = other;
            Log.SharedWithOther(_logger, _name, other, own);
        }

        if (!_isApplicationStored && state.Application != own)
        {
            await _runs.SetApplicationAsync(own, stoppingToken).ConfigureAwait(false);
        }

        _isApplicationStored = true;
    }

    /// <summary>Returns an interrupted, a requested or a scheduled run, in this order. A pause allows only requested ones.</summary>
    private PendingRun? FindPending(JobState state, DateTimeOffset now)
    {
        if (state is { IsPaused: false, Unfinished: { } repeat } && repeat.Attempt - 1 <= _settings.RepeatsMax)
        {
            return repeat;
        }

        if (state.IsRequested)
        {
            var requested = new PendingRun(now, IsRequested: true);
            while (_runs.Has(state, requested))
            {
                requested = requested with { Time = requested.Time.AddMilliseconds(1) };
            }

            return requested;
        }

        return !state.IsPaused && _schedule.FindLatest(now) is { } due && !_runs.Has(state, new PendingRun(due))
            && (due > state.Last || state.Last > now + ClockErrorMax)
                ? new PendingRun(due)
                : null;
    }

    /// <summary>Waits until a time, or until an operator or another process has changed the job.</summary>
    private async Task WaitAsync(JobState state, DateTimeOffset next, CancellationToken stoppingToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
        Task[] waits = [WaitUntilAsync(next, end.Token), _runs.AwaitChangeAsync(state, end.Token)];
        var first = await Task.WhenAny(waits).ConfigureAwait(false);
        await end.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(waits).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first.ConfigureAwait(false);
    }

    private async Task WaitUntilAsync(DateTimeOffset next, CancellationToken stoppingToken)
    {
        while (next - _time.GetUtcNow() is var left && left > TimeSpan.Zero)
        {
            await Task.Delay(left < WaitMax ? Durations.TimerDue(left) : WaitMax, _time, stoppingToken).ConfigureAwait(false);
        }
    }

    private async Task StartAsync(JobState state, PendingRun run, CancellationToken stoppingToken)
    {
        var session = await Retry.UntilAnsweredAsync(
            token => _store.Leases.OpenSessionAsync(_settings.TimeToLive, token), stoppingToken).ConfigureAwait(false);
        await using var disposal = session.ConfigureAwait(false);
        var started = _time.GetUtcNow();
        OwnedKey? running;
        try
        {
            running = await _runs.TryStartAsync(state, run, run.Attempt <= _settings.RepeatsMax, started, session).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (session.IsLost)
        {
            return;
        }

        if (running is { } own)
        {
            var began = _time.GetTimestamp();
            var ownership = new KeyOwnership(_store, session, own, endsSession: true);
            var (outcome, error) = await RunAsync(new ScheduledRun(run, own), session, stoppingToken).ConfigureAwait(false);
            ownership.StopWatching();
            RecipeTelemetry.JobRan(_name, _time.GetElapsedTime(began), outcome);
            try
            {
                await _runs.TryEndAsync(own, run, started, outcome, error, session.LostToken).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                // The lease was lost, and the history shows the run as interrupted.
            }
        }
    }

    /// <summary>Runs the work. Returns how it ended, and never throws.</summary>
    private async Task<(string State, string? Error)> RunAsync(ScheduledRun run, LeaseSession session, CancellationToken stoppingToken)
    {
        using var activity = RecipeTelemetry.Activities.StartActivity($"run {_name}");
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, session.LostToken);
        Log.Started(_logger, run.ScheduledTime, _name);
        var result = await OwnedWork.RunAsync(_name, token => _work(run, token), _logger, TimeProvider.System, end.Token)
            .ConfigureAwait(false);
        if (result.IsInterrupted)
        {
            var reason = stoppingToken.IsCancellationRequested ? "the host stops" : "its lease or key was lost";
            Log.Interrupted(_logger, run.ScheduledTime, _name, reason, run.Attempt <= _settings.RepeatsMax ? "will be" : "is not");
        }
        else if (result.Failure is { } failure)
        {
            // The job continues at its next time.
            activity?.SetTag("error.type", failure.GetType().FullName).SetStatus(ActivityStatusCode.Error, failure.Message);
            Log.Failed(_logger, run.ScheduledTime, _name, failure);
        }

        return (result.Outcome, result.Failure is { } thrown ? $"{thrown.GetType().Name}: {thrown.Message}" : null);
    }

    private static partial class Log
    {
        [LoggerMessage(7301, LogLevel.Error, "Cannot schedule the job {Job}; trying again in {Seconds} s.")]
        public static partial void CannotSchedule(ILogger logger, string job, double seconds, Exception failure);

        [LoggerMessage(7302, LogLevel.Error, "The run {Time:u} of the job {Job} failed.")]
        public static partial void Failed(ILogger logger, DateTimeOffset time, string job, Exception failure);

        [LoggerMessage(7303, LogLevel.Warning, "The run {Time:u} of the job {Job} was interrupted, because {Reason}. It {Next} repeated.")]
        public static partial void Interrupted(ILogger logger, DateTimeOffset time, string job, string reason, string next);

        [LoggerMessage(7304, LogLevel.Warning, "Skipped the run {Time:u} of the job {Job}, because no process could start it in time.")]
        public static partial void Skipped(ILogger logger, DateTimeOffset time, string job);

        [LoggerMessage(
            7305, LogLevel.Warning,
            "The job {Job} runs only when both days of '{Schedule}' match: that of the month and that of the week. In crontab, either is "
                + "enough; for that, add two jobs.")]
        public static partial void BothDays(ILogger logger, string job, string schedule);

        [LoggerMessage(
            7306, LogLevel.Error,
            "The application {Other} also has the job {Job}, so each run starts either there or in {Application}. Give one of the jobs "
                + "another name. If they are the same job, set its setting Job to {Job}.")]
        public static partial void SharedWithOther(ILogger logger, string job, string other, string application);

        [LoggerMessage(7352, LogLevel.Information, "The next times of the job {Job}: {Times}.")]
        public static partial void NextTimes(ILogger logger, string job, string times);

        [LoggerMessage(7353, LogLevel.Information, "Leaving the run {Time:u} of the job {Job} to other processes, because the host stops.")]
        public static partial void LeftToOthers(ILogger logger, DateTimeOffset time, string job);

        [LoggerMessage(7351, LogLevel.Information, "Starting the run {Time:u} of the job {Job}.")]
        public static partial void Started(ILogger logger, DateTimeOffset time, string job);
    }
}
