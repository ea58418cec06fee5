namespace Coordination.Recipes.Tests;

public sealed class NameGroupsTests
{
    private readonly NameGroups _groups = new(hidesIds: true);

    [Theory]
    [InlineData("locks/hot", "locks/hot")]
    [InlineData("report", "report")]
    [InlineData("locks/order/4711/payment", "locks/order/*/payment")]
    [InlineData("locks/order-4711", "locks/order-*")]
    [InlineData("locks/order:4711:payment", "locks/order:*:payment")]
    [InlineData("locks/cart/ab12cdef-abcd-4bcd-abcd-abcdefabcdef", "locks/cart/*")]
    [InlineData("a/b/c/d/e/f/g/h/i", "a/b/c/d/e/f/g/h")]
    public void A_group_is_the_name_without_its_ids(string name, string group) => Assert.Equal(group, _groups.Classify(name));

    [Fact]
    public void Ids_without_digits_leave_room_for_other_names()
    {
        var random = new Random(1);

        string[] users = [.. Enumerable.Range(0, 5_000).Select(_ => _groups.Classify($"locks/user/{Word(random, 8)}/profile")).Distinct()];

        Assert.Equal(NameGroups.SiblingsMax + 1, users.Length);
        Assert.Equal("locks/user/*/profile", users[^1]);
        Assert.Equal("locks/cold", _groups.Classify("locks/cold"));
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void Any_names_have_few_groups_and_keep_them(int seed)
    {
        var random = new Random(seed);
        string[] names = [.. Enumerable.Range(0, 5_000).Select(_ => string.Join('/', Word(random, 1), Word(random, 2), Word(random, 2)))];

        string[] groups = [.. names.Select(_groups.Classify)];

        Assert.InRange(groups.Distinct().Count(), 2, NameGroups.GroupsMax + 1);
        Assert.Contains(NameGroups.Overflow, groups);
        Assert.Equal(groups, names.Select(_groups.Classify));
    }

    [Theory]
    [InlineData("elections/zone-1", "elections/zone-1")]
    [InlineData("elections/outbox/.shards/17", "elections/outbox/.shards/*")]
    public void An_election_keeps_its_name_unless_it_is_a_shard(string name, string group) =>
        Assert.Equal(group, new NameGroups(hidesIds: false).Classify(ShardKeys.HideShard(name)));

    private static string Word(Random random, int length) => new(random.GetItems("abcdefghijklmnopqrstuvwxyz".AsSpan(), length));
}
