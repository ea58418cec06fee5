using Coordination.Replication.Directories;
using Coordination.Server.Cluster;
using Coordination.Server.Incarnations;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Restoring;

public sealed class IncarnationChoiceTests
{
    private const ulong ClusterId = 77;
    private const ulong Source = 88;

    private static readonly MemberList Silent = new(0, [], "no response");

    private readonly FakeTimeProvider _time = new();

    /// <summary>Each step reads one other member or ends a round, so members decide on outdated and missing responses.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void Members_agree_in_any_order_of_steps(int size)
    {
        for (var seed = 0; seed < 1000; seed++)
        {
            var random = new Random(seed);
            var states = Enumerable.Range(1, size).Select(static id => Pending((ulong)id)).ToArray();
            var choices = Array.ConvertAll(states, state => ChoiceOf(state.Id, size));
            var rounds = Array.ConvertAll(states, static _ => new List<MemberList>());
            for (var step = 0; step < 10_000 && states.Any(static state => state.IsPending); step++)
            {
                var self = random.Next(size);
                var other = (self + 1 + rounds[self].Count) % size;
                if (other == self)
                {
                    states[self] = choices[self].TryChoose(rounds[self]) ?? states[self];
                    rounds[self].Clear();
                }
                else if (states[self].IsPending)
                {
                    var hasLeader = 2 * states.Count(state => state.Id == states[other].Id) > size;
                    rounds[self].Add(random.Next(3) == 0 ? Silent : Response(states[other], choices[other].Supported, hasLeader));
                }
            }

            Assert.True(states.DistinctBy(static state => state.Id).Count() == 1, $"seed {seed}");
        }
    }

    [Theory]
    [InlineData(Source, true, false, null)]
    [InlineData(Source, false, false, "has no leader")]
    [InlineData(Source, true, true, "an earlier restore")]
    [InlineData(Source + 1, true, false, "other data")]
    public void Late_member_joins_only_a_running_restore_of_its_state(ulong source, bool hasLeader, bool hasRun, string? reason)
    {
        var choice = ChoiceOf(1, size: 3);
        var response = Response(new Incarnation(9, 1000, source), 0, hasLeader) with { Participants = hasRun ? [1] : [] };

        Assert.Equal(reason is null, choice.TryChoose([response, Silent]) is not null);
        Assert.Contains(reason ?? string.Empty, choice.Explain(response), StringComparison.Ordinal);
    }

    [Fact]
    public void Others_continue_without_a_lost_candidate_above_a_term_that_is_ahead_of_the_clock()
    {
        var choice = ChoiceOf(2, size: 3);
        MemberList[] responses = [Response(new Incarnation(9, 1UL << 50, Source)), Response(Pending(3), supported: 2)];
        choice.TryChoose([Response(Pending(1)), Silent]);
        Assert.Null(choice.TryChoose(responses));
        Assert.Equal(1UL, choice.Supported);

        _time.Advance(TimeSpan.FromMinutes(1));
        choice.TryChoose(responses);

        Assert.True(choice.TryChoose(responses)?.Term > 1UL << 50);
    }

    [Fact]
    public void Report_keeps_its_format() => Assert.Equal("4d.2.0 3.0.58//", $"{Response(Pending(3), supported: 2).Report}");

    private static Incarnation Pending(ulong id) => new(id, 0, Source);

    private static MemberList Response(Incarnation state, ulong supported = 0, bool hasLeader = false) =>
        new(ClusterId, []) { Report = new IncarnationReport(ClusterId, state, supported, hasLeader) };

    private IncarnationChoice ChoiceOf(ulong member, int size)
    {
        InitialMember[] members = [.. Enumerable.Range(1, size).Select(static id => new InitialMember((ulong)id, $"n{id}", []))];
        return new IncarnationChoice(new StoredIdentity(ClusterId, member, members) { Incarnation = Pending(member) }, _time);
    }
}
