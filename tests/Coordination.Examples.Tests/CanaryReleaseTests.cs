using System.Globalization;
using System.Text.RegularExpressions;

namespace Coordination.Examples.Tests;

/// <summary>Tests the example that starts its own servers.</summary>
[Trait("Tier", "Long")]
public sealed partial class CanaryReleaseTests
{
    /// <summary>Five standard deviations of a share of one half, in percent, for the 1000 requests that a step has at least.</summary>
    private const double ToleranceMax = 8;

    private static readonly (string Name, double Share)[] Steps =
    [
        ("0 % to version 2", 0), ("10 % to version 2", 10), ("50 % to version 2", 50), ("100 % to version 2", 100),
        ("shop-2a is killed", 100), ("shop-2b drains and stops", 100),
    ];

    [Fact]
    public async Task No_request_fails_while_traffic_shifts_and_instances_are_killed_and_drain()
    {
        var output = await ExampleProgram.RunWell("CanaryRelease");

        var seen = Step().Matches(output);
        Assert.Equal(Steps.Select(step => step.Name), seen.Select(step => step.Groups["name"].Value));
        Assert.All(Steps.Zip(seen), step =>
        {
            Assert.InRange(Number(step.Second, "share"), step.First.Share - ToleranceMax, step.First.Share + ToleranceMax);
            Assert.True(Number(step.Second, "requests") >= 1000, step.Second.Value);
            Assert.Equal(0, Number(step.Second, "failed"));
        });
        Assert.Matches(@"\nOf \d+ requests none failed\.$", output);
    }

    private static double Number(Match step, string group) =>
        double.Parse(step.Groups[group].ValueSpan, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"^(?<name>\S.*?) +(?<requests>\d+) +[\d.]+ % +(?<share>[\d.]+) % +(?<failed>\d+)$", RegexOptions.Multiline)]
    private static partial Regex Step();
}
