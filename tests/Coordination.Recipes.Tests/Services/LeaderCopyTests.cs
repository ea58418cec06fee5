using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Recipes.Tests.Services;

/// <summary>The leader in a copy of the registry.</summary>
public sealed class LeaderCopyTests
{
    private readonly RegistryCopy _copy = new("", "services/", RegistryCopy.KeepDefault, TimeProvider.System, NullLogger.Instance);

    [Fact]
    public void An_earlier_token_never_counts_again_in_the_same_election()
    {
        var state = With(new RegistryState(""), Instance("a", 5), Instance("b", 8));
        Assert.Equal("b", LeaderOf(state));

        state = state.With([("orders", "b", null)]);
        Assert.Null(LeaderOf(state));
        state = With(state.With([("orders", "a", null)]), Instance("a", 5));
        Assert.Null(LeaderOf(state));

        Assert.Equal("b", LeaderOf(With(state, Instance("b", 8))));
        Assert.Equal("a", LeaderOf(With(state, Instance("a", 2) with { Election = "other" })));
    }

    [Fact]
    public void Of_two_instances_with_the_same_token_one_leads() =>
        Assert.Equal("a", LeaderOf(With(new RegistryState(""), Instance("b", 5), Instance("a", 5))));

    [Fact]
    public void Tokens_begin_anew_after_the_store_has_lost_its_data()
    {
        _copy.Restore([Instance("a", 900)], store: null, keepsUntil: null);
        Assert.Equal("a", LeaderOf(_copy.Current));

        _copy.RecordDataLoss();
        _copy.Apply(PrefixChange.First([], revision: 1), isFirst: true);

        Assert.Equal(["a"], _copy.Current.Services["orders"].Keys);
        Assert.Null(LeaderOf(_copy.Current));
        var returned = With(With(_copy.Current, Instance("a", 900)), Instance("b", 3));
        Assert.Equal("b", LeaderOf(With(returned, Instance("a", 900) with { LeaderToken = null })));
    }

    private static ServiceInstance Instance(string id, long token) =>
        new() { Service = "orders", Id = id, Address = "10.0.0.7", Election = "orders", LeaderToken = new FencingToken(token) };

    private static RegistryState With(RegistryState state, params ServiceInstance[] instances) =>
        state.With([.. instances.Select(static instance => (instance.Service, instance.Id, (ServiceInstance?)instance))]);

    private static string? LeaderOf(RegistryState state) => ServiceLeader.Find(state.Services["orders"].Values)?.Id;
}
