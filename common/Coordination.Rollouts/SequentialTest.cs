namespace Coordination.Rollouts;

/// <summary>
/// Tests the null hypothesis that a rate of the new version exceeds that of the old one by at most a margin. The test may be repeated after
/// every request.
/// <para>
/// The statistic is the likelihood of the counts averaged over Jeffreys' prior for both rates, divided by their greatest likelihood under
/// the null hypothesis. It is at most the likelihood ratio against the true rates, which is a martingale with mean 1. By Ville's
/// inequality, it ever reaches 1/α with a probability of at most α. See Wasserman, Ramdas and Balakrishnan, "Universal inference" (2020).
/// </para>
/// </summary>
internal static class SequentialTest
{
    private const int SearchSteps = 60;

    /// <summary>Returns two natural logarithms; both are 0 if the observed rates are within the margin.</summary>
    /// <param name="old">The requests to the old version.</param>
    /// <param name="new">The requests to the new version.</param>
    /// <param name="margin">The tolerated difference of the rates, from 0 to 1.</param>
    /// <returns>The statistic, and the ordinary likelihood ratio. The latter is greater, and does not allow for repeated tests.</returns>
    public static (double Evidence, double Suspicion) Compare(Proportion old, Proportion @new, double margin)
    {
        if (old.Total == 0 || @new.Rate <= old.Rate + margin)
        {
            return (0, 0);
        }

        // The maximum under the null hypothesis is on its boundary, along which the log-likelihood is concave.
        double OnBoundary(double rate) => LogLikelihood(old, rate) + LogLikelihood(@new, rate + margin);
        var (low, high) = (old.Rate, @new.Rate - margin);
        for (var step = 0; step < SearchSteps; step++)
        {
            var third = (high - low) / 3;
            (low, high) = OnBoundary(low + third) < OnBoundary(high - third) ? (low + third, high) : (low, high - third);
        }

        var nullMax = OnBoundary((low + high) / 2);
        return (LogMixture(old) + LogMixture(@new) - nullMax, LogLikelihood(old, old.Rate) + LogLikelihood(@new, @new.Rate) - nullMax);
    }

    private static double LogLikelihood(Proportion seen, double rate) =>
        (seen.Count == 0 ? 0 : seen.Count * Math.Log(rate))
        + (seen.Count == seen.Total ? 0 : (seen.Total - seen.Count) * Math.Log(1 - rate));

    /// <summary>Returns the logarithm of the likelihood, averaged over the prior Beta(1/2, 1/2).</summary>
    private static double LogMixture(Proportion seen) =>
        LogGamma(seen.Count + 0.5) + LogGamma(seen.Total - seen.Count + 0.5) - LogGamma(seen.Total + 1.0) - Math.Log(Math.PI);

    /// <summary>Uses Stirling's series, whose error is below 1e-8 from 10 on.</summary>
    private static double LogGamma(double x) => x < 10
        ? LogGamma(x + 1) - Math.Log(x)
        : ((x - 0.5) * Math.Log(x)) - x + (Math.Log(Math.Tau) / 2) + (1 / (12 * x)) - (1 / (360 * x * x * x));
}
