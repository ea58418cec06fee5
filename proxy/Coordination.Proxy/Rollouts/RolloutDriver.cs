using Coordination.Formats;
using Coordination.Rollouts;

namespace Coordination.Proxy;

/// <summary>
/// Reports this proxy's counts of each running rollout every second, and ends steps. All proxies do that, without an election: the verdict
/// depends only on the stored counts, and each write requires that the rollout is unchanged (docs/adr/0030). One loop.
/// </summary>
internal sealed partial class RolloutDriver(
    RegistrySet registries, RolloutFollower rollouts, RolloutCounters counters, ProxyIdentity self, TimeProvider time,
    ILogger<RolloutDriver> logger) : BackgroundService
{
    /// <summary>The average number of proxies that read all counts in an interval, so that the load does not grow quadratically.</summary>
    private const int JudgesMax = 5;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private int _proxies;

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var registry = registries.All[0];
        var advice = $"The proxy's user must read and write the prefix {new RolloutKeys(registry.Prefix).Prefix.TrimEnd('/')}.";
        var loop = new RetryLoop("advance the rollouts", advice, logger, time);
        return loop.RunAsync(
            async token =>
            {
                while (true)
                {
                    await rollouts.Changed.WaitUntilAsync(() => rollouts.Current.Any(static stored => stored.Rollout.IsRunning), token);
                    await Task.WhenAll(rollouts.Current.Select(stored => ReportAsync(registry.Root, stored, token)));
                    loop.Reset();
                    await Task.Delay(Interval, time, token);
                }
            },
            stoppingToken);
    }

    /// <summary>Returns whether counts can change the verdict. A service without requests then causes no writes.</summary>
    private static bool IsNews(StepCounts counts, StepCounts? reported, RolloutSettings settings) =>
        reported is null || (counts.Old.Requests, counts.New.Requests) != (reported.Old.Requests, reported.New.Requests)
        || (counts.Seconds > reported.Seconds && reported.Seconds < settings.StepSeconds);

    private async Task ReportAsync(CoordinationNamespace root, StoredRollout stored, CancellationToken cancellationToken)
    {
        var rollout = stored.Rollout;
        if (!rollout.IsRunning || counters.Find(stored.Service) is not { } counter || !counter.IsFor(rollout))
        {
            return;
        }

        // The key has no lease, so that the requests of a proxy that stops still count.
        var counts = counter.Read();
        var isJudge = Random.Shared.Next(_proxies) < JudgesMax;
        Operation[] write = IsNews(counts, counter.Reported, rollout.Settings)
            ? [Operation.Put(stored.CountsPrefix + self.Id, counts.Write())]
            : [];
        Operation[] read = isJudge ? [Operation.GetRange(KeyRange.Prefix(stored.CountsPrefix))] : [];
        var result = await root.KeyValues.When(stored.IsUnchanged).Then([.. write, .. read]).CommitAsync(cancellationToken);
        counter.Reported = result.Succeeded && write.Length > 0 ? counts : counter.Reported;
        if (!result.Succeeded || !isJudge)
        {
            return;
        }

        var reports = ((RangeResult)result.Results[^1]).KeyValues;
        var sum = StepCounts.Sum([.. reports.Select(static key => StepCounts.Find(key.Value.Bytes.Span)).OfType<StepCounts>()]);
        _proxies = reports.Count;
        counter.CatchUp(sum.Seconds);
        var verdict = RolloutJudge.Decide(rollout, sum);
        if (rollout.After(verdict, time.GetUtcNow()) is { } next && await stored.TryReplaceAsync(root, next, cancellationToken))
        {
            var level = verdict.Action == RolloutAction.RollBack ? LogLevel.Warning : LogLevel.Information;
            Log.Decided(logger, level, stored.Service, next.State, next.To, next.Percent, verdict.Text);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 7681, Message = "rollout of {Service}: {State}, version {Version} gets {Percent} %. {Reason}")]
        public static partial void Decided(
            ILogger logger, LogLevel level, string service, string state, string version, int? percent, string reason);
    }
}
