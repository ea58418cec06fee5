using System.Globalization;
using System.Text.RegularExpressions;

namespace Coordination.Simulation.Tests.Allocations;

/// <summary>Worlds in which allocations of the product's code fail at random points.</summary>
[Trait("Tier", "System")]
public sealed partial class FailedAllocationTests
{
    private const int PointsMin = 100;

    [Theory]
    [InlineData("1..100", "1")]
    [InlineData("101..250", "3")]
    public void No_rule_is_violated(string seeds, string nodes)
    {
        using StringWriter output = new(CultureInfo.InvariantCulture);

        var exitCode = SimulationProgram.Run(
            ["--failed-allocations", "--seeds", seeds, "--nodes", nodes, "--partitions", "1", "--steps", "4000"], output);

        Assert.True(exitCode == 0, $"{output}");
        var points = int.Parse(FailedPoints().Match($"{output}").Groups[1].Value, CultureInfo.InvariantCulture);
        Assert.InRange(points, PointsMin, int.MaxValue);
    }

    [GeneratedRegex(@"failed allocations=\d+ at (\d+) of")]
    private static partial Regex FailedPoints();
}
