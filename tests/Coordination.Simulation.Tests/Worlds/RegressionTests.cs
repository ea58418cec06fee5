using Coordination.Simulation.CommandLine;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.Tests.Worlds;

/// <summary>The worlds of Regressions.txt. Each violated a rule once.</summary>
public sealed class RegressionTests
{
    public static TheoryData<string> Lines
    {
        get
        {
            var lines = new TheoryData<string>();
            foreach (var line in File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Regressions.txt")))
            {
                var options = line.Split('#')[0].Trim();
                if (options.Length > 0)
                {
                    lines.Add(options);
                }
            }

            return lines;
        }
    }

    [Theory]
    [MemberData(nameof(Lines))]
    [Trait("Tier", "System")]
    public void Worlds_that_once_violated_a_rule_violate_none(string line)
    {
        var arguments = ArgumentParser.Parse(["--seed", .. line.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
        var result = new World(WorldOptionsDraw.Draw(arguments.FirstSeed!.Value, arguments.Overrides), null).Run();
        Assert.True(result.Violation is null, $"{result.Options}: {result.Violation}");
    }
}
