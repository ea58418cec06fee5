namespace Coordination.Recipes.Tests.Shards;

public sealed class ShardTests
{
    /// <summary>Users store the results, so they must never change. The expected ones are from sha256sum.</summary>
    [Theory]
    [InlineData("", 256, 0x42)]
    [InlineData("abc", 256, 0xbf)]
    [InlineData("abc", 1000, 319)]
    public void The_shard_of_a_key_follows_from_its_hash(string key, int count, int index) =>
        Assert.Equal(index, Shard.IndexOf(key, count));
}
