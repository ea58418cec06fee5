using Coordination.Linearizability.Revisions;
using Coordination.Linearizability.Tests.Store;
using Coordination.Linearizability.Verdicts;

namespace Coordination.Linearizability.Tests.Revisions;

[Trait("Tier", "System")]
public sealed class MutationTests
{
    public static TheoryData<string> Kinds => [.. HistoryMutation.Kinds];

    /// <summary>
    /// Not all changed histories are wrong: the last write may be lost if no client read it, and an operation may move within the time of
    /// concurrent ones. Kinds of changes that are nearly always wrong must nearly always be found.
    /// </summary>
    [Theory]
    [MemberData(nameof(Kinds))]
    public void Changed_history_is_detected(string kind)
    {
        var changed = 0;
        var caught = 0;
        var undecided = 0;
        for (var seed = 1; seed <= 100; seed++)
        {
            var history = StoreSimulation.Run(seed, new StoreSimulationOptions { Operations = 300, UnknownPerMille = 50 }).History;
            if (HistoryMutation.Apply(kind, new Random(seed), history) is { } mutant)
            {
                var ruling = RevisionChecker.Check(mutant).Verdict.Ruling;
                changed++;
                caught += ruling == Ruling.Violated ? 1 : 0;
                undecided += ruling == Ruling.Undecided ? 1 : 0;
            }
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"{kind}: {caught} of {changed} found, {undecided} undecided.");
        Assert.True(changed >= 50, $"only {changed} histories were changed");
        var share = kind switch
        {
            "unknown write is refused" => 10,
            "answer has the next revision" => 60,
            "write is lost" or "write is told refused" => 80,
            "read shows an older state" => 90,
            _ => 95,
        };
        Assert.True(caught * 100 >= changed * share, $"{caught} of {changed} found, {undecided} undecided");
    }
}
