using Coordination.Linearizability.Checking;
using Coordination.Linearizability.Histories;
using Coordination.Linearizability.Revisions;
using Coordination.Linearizability.Store;
using Coordination.Linearizability.Tests.Store;
using Coordination.Linearizability.Verdicts;

namespace Coordination.Linearizability.Tests.Revisions;

/// <summary>
/// Compares the checker of revisions with the general checker, which uses the same store as its model. They share nothing else. Histories
/// are short, and half of them are changed at random. Values are repeated, so that the writer of a value is unclear.
/// </summary>
[Trait("Tier", "System")]
public sealed class AgreementTests
{
    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 200)]
    [InlineData(2, 200)]
    [InlineData(1, 500)]
    public void Both_checkers_agree(int values, int unknownPerMille)
    {
        LinearizabilityChecker<StoreState, StoreRequest, StoreAnswer> general = new(new StoreModel(StoreState.Fresh));
        StoreSimulationOptions options = new()
        {
            Clients = 4,
            Keys = 2,
            Operations = 14,
            UnknownPerMille = unknownPerMille,
            HasLocalReads = false,
            Values = values,
        };
        var violated = 0;
        const int Histories = 1500;
        for (var seed = 1; seed <= Histories; seed++)
        {
            Random random = new(seed);
            var history = StoreSimulation.Run(seed, options).History;
            var kind = HistoryMutation.Kinds[random.Next(HistoryMutation.Kinds.Count)];
            history = seed % 2 == 0 ? HistoryMutation.Apply(kind, random, history) ?? history : history;

            var expected = general.Check(history);
            var actual = RevisionChecker.Check(history).Verdict;

            violated += expected.Ruling == Ruling.Violated ? 1 : 0;
            Assert.True(
                expected.Ruling == actual.Ruling,
                $"Seed {seed}, {kind}:\n{HistoryText.Write(history)}\ngeneral {expected}\n\nrevisions {actual}");
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"{violated} of {Histories} are wrong, for both.");
        Assert.InRange(violated, Histories / 4, Histories * 3 / 5);
    }
}
