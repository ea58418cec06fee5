using Coordination.Replication.Watching;
using static Coordination.Replication.Tests.Watching.WatchFixture;

namespace Coordination.Replication.Tests.Watching;

/// <summary>Tests revisions whose events do not fit into memory together.</summary>
public sealed class LargeRevisionTests
{
    [Fact]
    public async Task A_deletion_of_very_many_keys_arrives_whole_between_its_neighbours()
    {
        const int Keys = 10_500;
        var fixture = new WatchFixture(new WatchHubOptions { ResponseBytesMax = 100_000 });
        fixture.Txn([.. Enumerable.Range(0, Keys).Select(static key => PutOf($"k{key:00000}", "v"))]);
        using var whole = fixture.Open();
        using var inParts = fixture.Open();
        using var single = fixture.Open();
        await whole.CreateAsync(Watch("k", "l"));
        await inParts.CreateAsync(Watch("k", "l") with { MayFragment = true });
        await single.CreateAsync(Watch("k10499") with { WithPrevious = true });

        fixture.Put("k00000");
        fixture.Delete("k", "l");
        Assert.True(fixture.State.LacksLastEvents);
        fixture.Put("k00001");

        string[] deletions = [.. Enumerable.Range(0, Keys).Select(static key => $"4 delete k{key:00000}")];
        Assert.Equal([3], await whole.RevisionsAsync(1));
        Assert.Equal(deletions, WatchClient.LinesOf(await whole.NextAsync()));
        Assert.Equal([5], await whole.RevisionsAsync(1));
        Assert.Equal([3], await inParts.RevisionsAsync(1));
        var (first, second) = (await inParts.NextAsync(), await inParts.NextAsync());
        Assert.Equal((true, false), (first.Notice.IsFragment, second.Notice.IsFragment));
        Assert.Equal(deletions, WatchClient.LinesOf(first).Concat(WatchClient.LinesOf(second)));
        Assert.Equal(["4 delete k10499 was v"], WatchClient.LinesOf(await single.NextAsync()));
    }

    [Theory]
    [InlineData(false, 10_000)]
    [InlineData(true, 10_000)]
    [InlineData(true, 5)]
    public async Task Only_the_watcher_whose_response_does_not_fit_is_cancelled(bool readsHistory, int largeRevisionEvents)
    {
        var fixture = new WatchFixture(
            new WatchHubOptions { LargeRevisionEvents = largeRevisionEvents, LargeRevisionBytes = 2_000, RevisionBytesMax = 5_000 });
        fixture.Txn([.. Enumerable.Range(0, 10).Select(static key => PutOf($"k{key}", new string('v', 1_000)))]);
        using var withValues = fixture.Open();
        using var withoutValues = fixture.Open();
        using var ofTwoKeys = fixture.Open();
        if (readsHistory)
        {
            fixture.Delete("k", "l");
        }

        await withValues.CreateAsync(Watch("k", "l", from: 3) with { WithPrevious = true });
        await withoutValues.CreateAsync(Watch("k", "l", from: 3));
        await ofTwoKeys.CreateAsync(Watch("k8", "l", from: 3) with { WithPrevious = true });
        fixture.Delete("k", "l");
        fixture.Put("k9");

        Assert.Equal("0 @0 compacted 4", await withValues.SayAsync());
        Assert.Equal([.. Enumerable.Repeat(3L, 10), 4], await withoutValues.RevisionsAsync(11));
        Assert.Equal([3, 3, 4], await ofTwoKeys.RevisionsAsync(3));
    }

    [Fact]
    public async Task Many_small_watchers_are_not_cancelled_along_with_a_large_one()
    {
        var fixture = new WatchFixture(new WatchHubOptions { RevisionBytesMax = 50_000 });
        string[] keys = [.. Enumerable.Range(0, 64).Select(static key => $"k{key:00}")];
        using var small = fixture.Open();
        using var large = fixture.Open();
        fixture.Txn([.. Enumerable.Range(0, 10_500).Select(static key => PutOf($"l{key}", "v"))]);
        fixture.Txn([.. keys.Select(static key => PutOf(key, "v"))]);
        await large.CreateAsync(Watch("l", "m"));
        foreach (var key in keys)
        {
            await small.CreateAsync(Watch(key));
        }

        // The small responses exist already when the large one exceeds the limit, because their keys come first.
        var revision = fixture.Delete("k", "m");

        Assert.Equal(WatchNoticeKind.Compacted, (await large.NextAsync()).Notice.Kind);
        Assert.Equal(Enumerable.Repeat(revision, keys.Length), await small.RevisionsAsync(keys.Length));
    }
}
