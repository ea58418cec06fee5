using static System.FormattableString;

namespace Coordination.Rollouts;

/// <summary>
/// Decides about a step of a rollout; see docs/operations/rollouts.md. It is a pure function of the stored counts, so all proxies decide
/// alike. Only requests of the same step are compared, because an outage would otherwise count more for the version with the greater share
/// at the time.
/// </summary>
internal static class RolloutJudge
{
    /// <summary>The upper bound for the probability that a version within the margins is rolled back, over all steps and tests.</summary>
    public const double FalseAlarmsMax = 0.01;

    /// <summary>The part of the first step in which durations are not counted, because new instances start with cold caches.</summary>
    public const double WarmUp = 0.25;

    /// <summary>The part of a step after which latency is judged. Earlier, one pause of a process would dominate the durations.</summary>
    private const double LatencyBegin = 0.5;

    /// <summary>The proportion of the requests that may exceed the latency margin.</summary>
    private const double SlowRequestsMargin = 0.05;

    /// <summary>The least margin for client errors. It is wide, because a single client can cause many of them.</summary>
    private const double ClientErrorMargin = 0.1;

    /// <summary>Added to the latency margin, so that the jitter of very fast services does not count.</summary>
    private const double JitterMilliseconds = 5;

    /// <summary>The log-likelihood ratio from which a step is extended. It corresponds to about 1.4 standard deviations.</summary>
    private const double SuspicionMin = 1;

    /// <summary>An extended step needs this multiple of the minimum number of requests.</summary>
    private const long ExtensionFactor = 10;

    public static RolloutVerdict Decide(Rollout rollout, StepCounts counts)
    {
        var settings = rollout.Settings;

        // Errors have half of a step's part of the false alarms. Client errors and the 64 limits of latency share the other half.
        var evidenceMin = Math.Log(2 * settings.Steps.Count / FalseAlarmsMax);
        var errors = SequentialTest.Compare(counts.Old.Failed(), counts.New.Failed(), settings.ErrorMargin / 100);
        var failed = $"Version {rollout.To} failed {counts.New.Failed()}, and version {rollout.From} failed {counts.Old.Failed()}.";
        if (errors.Evidence >= evidenceMin)
        {
            return new(RolloutAction.RollBack, $"The new version has more errors. {failed}");
        }

        var refusals = SequentialTest.Compare(
            counts.Old.Refused(), counts.New.Refused(), Math.Max(ClientErrorMargin, settings.ErrorMargin / 100));
        var refused = $"Version {rollout.To} responded with a status from 400 to 499, or not before the client cancelled, "
            + $"to {counts.New.Refused()}, and version {rollout.From} to {counts.Old.Refused()}.";
        if (refusals.Evidence >= evidenceMin + Math.Log(VersionCounts.Buckets))
        {
            return new(RolloutAction.RollBack, $"The new version refuses or misses more requests. {refused}");
        }

        var latency = counts.Seconds >= settings.StepSeconds * LatencyBegin ? CompareLatency(rollout, counts) : default;
        if (latency.Evidence >= evidenceMin + Math.Log(VersionCounts.Buckets))
        {
            return new(RolloutAction.RollBack, $"The new version is slower. {latency.Text}");
        }

        var (version, requests) = counts.New.Requests <= counts.Old.Requests
            ? (rollout.To, counts.New.Requests)
            : (rollout.From, counts.Old.Requests);
        if (requests < settings.Requests)
        {
            return Wait($"Too few requests: version {version} has had {requests} of the {settings.Requests} that this step needs.");
        }

        if (counts.Seconds < settings.StepSeconds)
        {
            return Wait($"{Math.Ceiling(settings.StepSeconds - counts.Seconds)} s of this step are left. {failed}");
        }

        var extended = settings.Requests * ExtensionFactor;
        var doubt = errors.Suspicion >= SuspicionMin ? failed
            : refusals.Suspicion >= SuspicionMin ? refused
            : latency.Suspicion >= SuspicionMin ? latency.Text
            : null;
        return doubt is not null && requests < extended
            ? Wait($"The new version may be worse, so this step waits for up to {extended} requests to each version. {doubt}")
            : new(RolloutAction.Advance, $"The new version has passed. {failed}");
    }

    private static RolloutVerdict Wait(FormattableString reason) => new(RolloutAction.Wait, Invariant(reason));

    /// <summary>
    /// For each limit, compares the old version's requests above it with the new version's requests above the limit plus the margin.
    /// Returns the comparison that is worst for the new version.
    /// </summary>
    private static (double Evidence, double Suspicion, string? Text) CompareLatency(Rollout rollout, StepCounts counts)
    {
        var (old, @new) = (counts.Old.Slower(), counts.New.Slower());
        (double Evidence, double Suspicion, string? Text) worst = default;
        for (var bucket = 0; bucket < VersionCounts.Buckets - 1; bucket++)
        {
            var limit = VersionCounts.LimitOf(bucket);
            var tolerated = VersionCounts.BucketOf((limit * (1 + (rollout.Settings.LatencyMargin / 100))) + JitterMilliseconds);
            var (evidence, suspicion) = SequentialTest.Compare(old[bucket], @new[tolerated], SlowRequestsMargin);
            if (suspicion > worst.Suspicion)
            {
                var text = Invariant($"Version {rollout.To} took over {VersionCounts.LimitOf(tolerated):0.#} ms for {@new[tolerated]}, ")
                    + Invariant($"and version {rollout.From} took over {limit:0.#} ms for {old[bucket]}.");
                worst = (evidence, suspicion, text);
            }
        }

        return worst;
    }
}
