namespace Coordination.ProxyScenarios;

/// <summary>The behaviour of two versions of a service. Durations are log-normal, with a median of 20 ms and a σ of 0.5.</summary>
/// <param name="Name">The name in tables.</param>
/// <param name="OldErrors">The probability that a request to the old version fails.</param>
/// <param name="NewErrors">The same for the new version.</param>
internal sealed record Scenario(string Name, double OldErrors = 0.001, double NewErrors = 0.001)
{
    private static readonly double[] Milliseconds = CreateDurations();

    public static Scenario Equal { get; } = new("equal, 0.1 % errors");

    /// <summary>Gets good versions whose requests are independent. The bound for false alarms applies to them.</summary>
    public static IReadOnlyList<Scenario> WithinMargins { get; } =
    [
        Equal, new("equal, 5 % errors", 0.05, 0.05), Equal with { Name = "equal, 5 requests a second", RequestsPerSecond = 5 },
        new("at the error margin, 1.1 % against 1 %", 0.01, 0.011), new("at the latency margin") { Slowdown = 1.5 },
        new("common outages") { HasOutages = true }, new("cold start") { ColdSeconds = 15 },
    ];

    public int RequestsPerSecond { get; init; } = 100;

    /// <summary>Gets the factor by which the new version is slower.</summary>
    public double Slowdown { get; init; } = 1;

    /// <summary>Gets the proportion of the new version's requests that are slower.</summary>
    public double SlowShare { get; init; } = 1;

    /// <summary>Gets the seconds at the start in which the new version is ten times slower.</summary>
    public int ColdSeconds { get; init; }

    /// <summary>Gets a value that indicates whether both versions fail half of their requests for 10 seconds of each minute.</summary>
    public bool HasOutages { get; init; }

    /// <summary>Gets the probability that a version pauses in a given second, which adds 500 ms to its requests.</summary>
    public double Pauses { get; init; }

    /// <summary>Gets the probability that a version fails all requests of a given second.</summary>
    public double Bursts { get; init; }

    /// <summary>Draws the outcome of one request, without pauses and bursts.</summary>
    public (bool HasFailed, double Milliseconds) Draw(Random random, bool isNew, int second) => (
        random.NextDouble() < (HasOutages && second % 60 >= 50 ? 0.5 : isNew ? NewErrors : OldErrors),
        Milliseconds[random.Next(Milliseconds.Length)]
        * (!isNew ? 1 : second < ColdSeconds ? 10 : random.NextDouble() < SlowShare ? Slowdown : 1));

    private static double[] CreateDurations()
    {
        var random = new Random(0);
        double Normal() => Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(Math.Tau * random.NextDouble());
        return [.. Enumerable.Range(0, 16_384).Select(_ => 20 * Math.Exp(0.5 * Normal()))];
    }
}
