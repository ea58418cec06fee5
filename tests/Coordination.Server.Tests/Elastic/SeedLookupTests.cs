using Coordination.Server.Elastic;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Elastic;

public sealed class SeedLookupTests
{
    private static readonly Uri Seed = new("http://127.0.0.1:2380");

    [Fact]
    public async Task A_slow_lookup_continues_after_its_search_and_serves_the_next_ones()
    {
        var time = new FakeTimeProvider();
        var (slow, calls) = (new TaskCompletionSource<IEnumerable<Uri>>(), 0);
        var seeds = new SeedLookup(
            _ => Interlocked.Increment(ref calls) == 1 ? slow.Task : new TaskCompletionSource<IEnumerable<Uri>>().Task, time);

        var early = await FindAsync(seeds, time);
        var waiting = seeds.FindAsync(TestContext.Current.CancellationToken);
        slow.SetResult([Seed]);
        await waiting;
        var late = await FindAsync(seeds, time);

        Assert.False(early.IsComplete);
        Assert.Equal("the lookup of the seeds has not finished yet", early.Problem);
        Assert.True(late.IsComplete);
        Assert.Equal([(Seed, Seed.Authority)], late.Servers);
    }

    [Fact]
    public async Task A_seed_function_that_throws_leaves_the_search_incomplete()
    {
        var seeds = new SeedLookup(static _ => throw new InvalidOperationException("No token."), new FakeTimeProvider());

        var found = await seeds.FindAsync(TestContext.Current.CancellationToken);

        Assert.False(found.IsComplete);
        Assert.Equal("the seeds could not be found (No token)", found.Problem);
    }

    private static Task<SeedLookup.Result> FindAsync(SeedLookup seeds, FakeTimeProvider time)
    {
        var search = seeds.FindAsync(TestContext.Current.CancellationToken);
        time.Advance(SeedLookup.Patience);
        return search;
    }
}
