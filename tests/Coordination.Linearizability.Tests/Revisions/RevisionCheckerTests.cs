using System.Diagnostics;
using Coordination.Linearizability.Revisions;
using Coordination.Linearizability.Store;
using Coordination.Linearizability.Tests.Store;
using Coordination.Linearizability.Verdicts;

namespace Coordination.Linearizability.Tests.Revisions;

[Trait("Tier", "System")]
public sealed class RevisionCheckerTests
{
    [Fact]
    public void Simulated_stores_are_correct()
    {
        for (var seed = 1; seed <= 60; seed++)
        {
            StoreSimulationOptions options = new()
            {
                Clients = 1 + (seed % 20),
                Keys = 1 + (seed % 7),
                Operations = 400,
                UnknownPerMille = 30 * (seed % 6),
            };
            var run = StoreSimulation.Run(seed, options);

            var found = RevisionChecker.Check(run.History);

            Verdicts.AssertCorrect(found.Verdict);
            Assert.InRange(found.Sequence.LastRevision, options.Operations / 3, options.Operations);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(50)]
    public void A_hundred_thousand_operations_are_checked_within_seconds(int unknownPerMille)
    {
        var run = StoreSimulation.Run(
            1, new StoreSimulationOptions { Clients = 50, Keys = 20, Operations = 100_000, UnknownPerMille = unknownPerMille });

        var elapsed = Stopwatch.StartNew();
        var found = RevisionChecker.Check(
            run.History, new RevisionCheckOptions { Watched = [.. run.Events.SelectMany(events => events)], IsWatchedWhole = true });

        Verdicts.AssertCorrect(found.Verdict);
        TestContext.Current.TestOutputHelper?.WriteLine($"{elapsed.Elapsed.TotalSeconds:F1} s. {found.Verdict}");
    }

    /// <summary>Without watched events, the author of a revision must be searched for, which gets harder with each unknown write.</summary>
    [Fact]
    public void Most_long_histories_are_decided_without_watched_events_and_none_wrongly()
    {
        const int Histories = 20;
        var decided = 0;
        for (var seed = 1; seed <= Histories; seed++)
        {
            var run = StoreSimulation.Run(
                seed, new StoreSimulationOptions { Clients = 30, Keys = 10, Operations = 3000, UnknownPerMille = 20 });

            var found = RevisionChecker.Check(run.History, new RevisionCheckOptions { RetriesMax = 5000 });

            Assert.True(found.Verdict.Ruling != Ruling.Violated, found.Verdict.ToString());
            decided += found.Verdict.Ruling == Ruling.Correct ? 1 : 0;
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"{decided} of {Histories} decided.");
        Assert.InRange(decided, Histories / 2, Histories);
    }

    [Fact]
    public void Sequence_equals_the_actual_writes_if_all_keys_are_watched()
    {
        for (var seed = 1; seed <= 40; seed++)
        {
            var run = StoreSimulation.Run(
                seed, new StoreSimulationOptions { Operations = 300, UnknownPerMille = 300, Values = seed % 4 });

            var found = RevisionChecker.Check(
                run.History, new RevisionCheckOptions { Watched = [.. run.Events.SelectMany(events => events)], IsWatchedWhole = true });

            Verdicts.AssertCorrect(found.Verdict);
            Assert.Equal(run.Events, found.Sequence.Revisions.Select(revision => revision.Events));
        }
    }

    [Fact]
    public void Unknown_write_explains_a_gap() => Verdicts.AssertCorrect(Check(
        """
        #1 c1 m1 0 10 answered put a 1 => @2 put
        #2 c2 m1 0 10 unknown put b 1
        #3 c1 m1 20 30 answered put a 2 => @4 put
        #4 c3 m2 40 50 answered read b => @4 found 1 b=1#3.3.1.0
        """));

    [Fact]
    public void Wrong_choice_is_reverted() => Verdicts.AssertCorrect(Check(
        """
        #1 c1 m1 0 10 unknown put a 1
        #2 c2 m1 5 10 unknown delete a
        #3 c3 m1 6 10 unknown put a 1
        #4 c4 m1 20 30 answered put b 1 => @5 put
        #5 c4 m1 40 50 answered read a => @5 found 1 a=1#4.4.1.0
        """));

    [Fact]
    public void Expired_lease_explains_a_gap() => Verdicts.AssertCorrect(Check(
        """
        #1 c1 m1 0 10 answered grant 7 5 => @1 leased
        #2 c1 m1 20 30 answered put a 1 lease 7 => @2 put
        #3 c1 m1 40 50 answered put b 1 => @4 put
        #4 c1 m1 60 70 answered read a => @4 found 0
        """));

    [Fact]
    public void Revocation_has_a_revision_if_the_lease_had_keys() => Verdicts.AssertCorrect(Check(
        """
        #1 c1 m1 20 30 answered put a 1 lease 7 => @2 put
        #2 c1 m1 40 50 answered revoke 7 => @3 leased
        #3 c1 m1 60 70 answered revoke 8 => @3 leased
        #4 c1 m1 80 90 answered read a => @3 found 0
        """));

    [Fact]
    public void A_history_may_begin_with_a_store_that_has_keys()
    {
        var history = StoreFormat.Parse(
            """
            #1 c1 m1 0 10 answered put a 2 => @8 put
            #2 c1 m1 20 30 answered read a => @8 found 1 a=2#5.8.3.0
            """);
        var initial = StoreState.Of(7, [new KeyRecord("a", "1", 5, 7, 2)]);

        Verdicts.AssertCorrect(RevisionChecker.Check(history, new RevisionCheckOptions { Initial = initial }).Verdict);
    }

    [Fact]
    public void Local_read_may_be_outdated() => Verdicts.AssertCorrect(Check(
        """
        #1 c1 m1 0 10 answered put a 1 => @2 put
        #2 c1 m1 20 30 answered put a 2 => @3 put
        #3 c2 m2 40 50 answered read a serializable => @2 found 1 a=1#2.2.1.0
        #4 c2 m2 60 70 answered read a serializable => @3 found 1 a=2#2.3.2.0
        """));

    [Fact]
    public void Too_many_choices_are_undecided()
    {
        var unknown = string.Concat(Enumerable.Range(1, 12).Select(id => $"#{id} c{id} m1 0 10 unknown put a x\n"));
        var known = "#13 c1 m1 20 30 answered read a => @8 found 1 a=x#2.8.9.0";

        var found = RevisionChecker.Check(
            StoreFormat.Parse(unknown + known), new RevisionCheckOptions { RetriesMax = 50 });

        Assert.Equal(Ruling.Undecided, found.Verdict.Ruling);
    }

    private static Verdict Check(string text) => RevisionChecker.Check(StoreFormat.Parse(text)).Verdict;
}
