using System.Globalization;
using System.Text.RegularExpressions;

namespace Coordination.Examples.Tests;

[Trait("Tier", "Long")]
public sealed partial class LeaderElectionTests
{
    [Theory]
    [InlineData(ServerKind.Etcd)]
    [InlineData(ServerKind.Coordinator)]
    public async Task Another_process_takes_over_from_a_leader_that_is_killed(ServerKind kind)
    {
        foreach (var output in await ExampleProgram.RunThroughRestart("LeaderElection", kind))
        {
            var lines = output.Split('\n');

            // Any of the three can be the first leader.
            Assert.Equal(6, lines.Length);
            Assert.Equal(["ann", "ben", "cem"], lines[..3].Select(line => Candidate().Match(line).Groups["name"].Value));
            var (first, epoch) = LeaderIn(lines[3]);
            Assert.Equal($"{first} is killed. The next candidate leads when the lease of {first} expires.", lines[4]);
            var (second, nextEpoch) = LeaderIn(lines[5]);
            Assert.NotEqual(first, second);
            Assert.True(nextEpoch > epoch, $"The epoch {nextEpoch} is not greater than {epoch}.");
        }
    }

    private static (string Name, long Epoch) LeaderIn(string line)
    {
        var match = Leader().Match(line);
        Assert.True(match.Success, line);
        return (match.Groups["name"].Value, long.Parse(match.Groups["epoch"].ValueSpan, CultureInfo.InvariantCulture));
    }

    [GeneratedRegex(@"^(?<name>\w+) is process \d+\.$")]
    private static partial Regex Candidate();

    [GeneratedRegex(@"^(?<name>ann|ben|cem) leads in epoch (?<epoch>\d+)\.$")]
    private static partial Regex Leader();
}
