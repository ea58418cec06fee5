using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>
/// A hosted service whose work runs only while this process leads an election. It campaigns when the host starts. The work's token is
/// cancelled <see cref="LeaderServiceOptions.StopMargin"/> before the leadership is lost, for a handover, and when the host stops. When the
/// work has ended, the service resigns. Work that was cancelled or failed starts again when this process leads again. Work that returns
/// without being cancelled is done, and the service ends. Add one service for each job with <c>services.AddLeaderService</c>.
/// <para>
/// The work of two processes does not overlap if it stops as soon as its token is cancelled. Work that continues, or a process that is
/// paused, can overlap with the next leader. Use <see cref="Leadership.WriteAsync"/> for writes that must not.
/// </para>
/// </summary>
/// <example><code>
/// builder.Services.AddLeaderService("report", (services, leadership, token) =>
///     services.GetRequiredService&lt;ReportJob&gt;().RunAsync(leadership, token));
/// </code></example>
public sealed partial class LeaderService : BackgroundService
{
    private const double StopMarginMax = 0.4;

    private readonly Election _election;
    private readonly Value _proposal;
    private readonly Func<Leadership, CancellationToken, Task> _work;
    private readonly LeaderServiceOptions _options;
    private readonly ILogger<LeaderService> _logger;
    private bool _isWorkDone;

    /// <summary>Initializes a service.</summary>
    /// <param name="election">The election to take part in.</param>
    /// <param name="proposal">The value that observers see while this process leads.</param>
    /// <param name="work">The work to run while this process leads.</param>
    /// <param name="logger">The logger for changes of leadership and failures.</param>
    /// <param name="options">The options; null for the default.</param>
    /// <exception cref="ArgumentException">An option is invalid, or does not fit the options of the election.</exception>
    public LeaderService(
        Election election,
        Value proposal,
        Func<Leadership, CancellationToken, Task> work,
        ILogger<LeaderService> logger,
        LeaderServiceOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(election);
        ArgumentNullException.ThrowIfNull(work);
        _election = election;
        Campaign = election.CampaignAsync;
        _proposal = proposal;
        _work = work;
        _logger = logger;
        _options = options ?? LeaderServiceOptions.Default;
        if (FindMarginError(_options.StopMargin, election.TimeToLive) is { } error)
        {
            throw new ArgumentException(error, nameof(options));
        }

        DurationLimits.Check(_options.RetryDelay, TimeSpan.Zero, DurationLimits.TimerMax, nameof(LeaderServiceOptions.RetryDelay));
    }

    /// <summary>Gets the function that wins the election with a proposal.</summary>
    internal Func<Value, CancellationToken, Task<Leadership>> Campaign { get; init; }

    /// <summary>Gets the instances that get the traffic for the leader; null if the election is connected with no registration.</summary>
    internal LeaderTraffic? Traffic { get; init; }

    /// <summary>Gets a value that indicates whether the id of the instance replaces the proposal.</summary>
    internal bool ProposesId { get; init; }

    /// <summary>Returns a message if a margin is invalid, otherwise null.</summary>
    internal static string? FindMarginError(TimeSpan margin, TimeSpan timeToLive) =>
        Durations.FindError(nameof(LeaderServiceOptions.StopMargin), margin, TimeSpan.Zero, timeToLive * StopMarginMax) is { } error
            ? $"{error} The upper limit is two fifths of the election's {nameof(ElectionOptions.TimeToLive)}."
            : null;

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, _election.Scope.Ending);
        stoppingToken = stop.Token;
        _ = _election.WarnOfNamesakeAsync(_logger, stoppingToken);
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                if (await LeadOnceAsync(stoppingToken).ConfigureAwait(false))
                {
                    return;
                }
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                // Any exception of the work or the client: log it, and let another process lead.
                Log.Failed(_logger, _election.Name, failure);
                await Task.Delay(_options.RetryDelay, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Leads until the work ends or the leadership is lost. Returns whether the work is done.</summary>
    private async Task<bool> LeadOnceAsync(CancellationToken stoppingToken)
    {
        var leadership = await CampaignAsync(stoppingToken).ConfigureAwait(false);
        await using var disposal = leadership.ConfigureAwait(false);
        Log.Leads(_logger, _election.Name, leadership.FencingToken.Value);
        using var end = Traffic is null
            ? CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, leadership.LostToken, leadership.HandoverToken)
            : CancellationTokenSource.CreateLinkedTokenSource(leadership.LostToken);
        var cancelling = OwnedWork.CancelBeforeLossAsync(() => leadership.Remaining, _options.StopMargin, end);
        var serving = Traffic?.ServeAsync(leadership, end, stoppingToken) ?? Task.CompletedTask;
        try
        {
            // An instance continues to serve as the leader when the work is done.
            _isWorkDone = _isWorkDone || await _election.Scope.RunAsync(WorkAsync, end.Token).ConfigureAwait(false);
            if (_isWorkDone)
            {
                await serving.ConfigureAwait(false);
            }

            return _isWorkDone && Traffic is null;
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            return false;
        }
        finally
        {
            await end.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(cancelling, serving).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Log.LeadsNoMore(_logger, _election.Name, leadership.FencingToken.Value);
        }

        async Task<bool> WorkAsync(CancellationToken token)
        {
            var result = await OwnedWork.RunAsync(
                _election.Name.ToString(), stop => _work(leadership, stop), _logger, TimeProvider.System, token).ConfigureAwait(false);
            if (result is { IsInterrupted: false, Failure: { } error })
            {
                leadership.Explain(RevocationReason.Failed($"{error.GetType().Name}: {error.Message}"));
            }
            else if (result.IsInterrupted && !leadership.IsLost && leadership.Remaining <= _options.StopMargin)
            {
                leadership.Explain(RevocationReason.Expired);
            }

            if (result.Failure is { } failure)
            {
                ExceptionDispatchInfo.Throw(failure);
            }

            return !result.IsInterrupted;
        }
    }

    /// <summary>Waits until this process leads. Retries during outages, and logs each kind of failure only once.</summary>
    private Task<Leadership> CampaignAsync(CancellationToken stoppingToken)
    {
        CoordinationError? logged = null;
        return new Backoff(_options.RetryDelay, TimeProvider.System)
            .RetryAsync(token => Traffic?.CampaignAsync(AttemptAsync, token) ?? AttemptAsync(null, token), Retries, stoppingToken);

        Task<Leadership> AttemptAsync(string? id, CancellationToken token) =>
            Campaign(ProposesId && id is not null ? id : _proposal, token);

        bool Retries(Exception failure)
        {
            if (failure is CoordinationException { Error: var error } && error != logged)
            {
                Log.CannotCampaign(_logger, _election.Name, failure.Message);
                logged = error;
            }

            return failure is CoordinationException;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(7001, LogLevel.Information, "Leading {Election}, in epoch {Epoch}.")]
        public static partial void Leads(ILogger logger, Key election, long epoch);

        [LoggerMessage(7002, LogLevel.Information, "Stopped leading {Election}; the epoch was {Epoch}.")]
        public static partial void LeadsNoMore(ILogger logger, Key election, long epoch);

        [LoggerMessage(7003, LogLevel.Error, "The election {Election}, or the work of its leader, failed. Trying to lead again.")]
        public static partial void Failed(ILogger logger, Key election, Exception failure);

        [LoggerMessage(7000, LogLevel.Warning, "Cannot take part in the election {Election}; retrying until it succeeds. {Reason}")]
        public static partial void CannotCampaign(ILogger logger, Key election, string reason);
    }
}
