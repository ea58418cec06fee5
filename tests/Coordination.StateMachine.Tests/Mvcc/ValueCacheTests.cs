using Coordination.StateMachine.Model;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Store;

namespace Coordination.StateMachine.Tests.Mvcc;

[Trait("Tier", "System")]
public sealed class ValueCacheTests
{
    private const int ValueBytes = 1_000;
    private const int BytesMax = 32 << 20;
    private const int Least = (int)(ValueCache.BytesMin / (ValueBytes + ValueCache.CommandBytes));

    private readonly MemoryStore _store = new();

    [Theory]
    [InlineData(BytesMax, Least)]
    [InlineData(ValueCache.BytesMin / 2, Least / 2)]
    [InlineData(0, 0)]
    public void Without_reads_only_the_latest_values_stay_in_memory(long limit, int expected)
    {
        var versions = Write(new ValueCache(_store, limit), 2 * Least);

        Assert.All(versions[..^expected], version => Assert.Null(version.CachedValue));
        Assert.All(versions[^expected..], version => Assert.Equal(ValueOf(version), version.CachedValue!.Value.ToArray()));
    }

    [Fact]
    public void Values_that_were_read_from_the_store_stay_in_memory_too()
    {
        var cache = new ValueCache(_store, BytesMax);
        var read = Write(cache, 2 * Least)[..(Least / 2)];
        Read(cache, read);
        Assert.All(read, version => Assert.NotNull(version.CachedValue));

        Write(cache, Least);
        Assert.All(read, version => Assert.NotNull(version.CachedValue));
    }

    [Fact]
    public void The_memory_for_values_grows_with_reads_and_shrinks_with_writes()
    {
        var cache = new ValueCache(_store, BytesMax);
        var versions = Write(cache, 5 * Least);
        Read(cache, versions);

        var most = BytesMax / (ValueBytes + ValueCache.CommandBytes);
        Assert.InRange(versions.Count(version => version.CachedValue is not null), most - 1, most);

        versions = Write(cache, 20 * Least);
        Assert.InRange(versions.Count(version => version.CachedValue is not null), Least - 1, Least);
    }

    [Fact]
    public void Values_that_were_read_do_not_fill_the_memory_before_the_cache_takes_them_over()
    {
        var cache = new ValueCache(_store, BytesMax);
        var dropped = Write(cache, 2 * Least).FindAll(version => version.CachedValue is null);
        Assert.All(dropped, version => Assert.Equal(ValueOf(version), cache.Find(version)!.Value.ToArray()));

        Assert.Equal(BytesMax / ValueCache.ReadBytesMax, dropped.Count(version => version.CachedValue is not null));
    }

    [Fact]
    public void Values_are_not_dropped_before_they_are_in_the_store()
    {
        var cache = new ValueCache(_store, 0);
        byte[] value = [1, 2, 3];
        var version = new KeyVersion([1], new Revision(2, 0), 2, 1, 0, null, cache.Keep(value), new VersionArchive());

        Assert.Equal(value, cache.Find(version)!.Value.ToArray());
    }

    [Theory]
    [InlineData(2000, 1)]
    [InlineData(128 << 10, 1)]
    [InlineData(128 << 10, 20)]
    public void A_tiny_value_counts_with_the_whole_array_of_its_command(int arrayBytes, int commitsPerArray)
    {
        const int Limit = 1 << 20;
        var cache = new ValueCache(_store, Limit);
        List<ValuePlace> places = [];

        foreach (var array in Enumerable.Range(0, 4 * Limit / arrayBytes).Select(_ => new byte[arrayBytes]))
        {
            for (var i = 0; i < commitsPerArray; i++)
            {
                places.Add(cache.Keep(array.AsMemory(i, 1)));
                cache.OnCommitted();
            }
        }

        Assert.InRange(places.Select(place => place.Block!.Bytes).Distinct().Sum(array => array?.Length ?? 0), Limit - arrayBytes, Limit);
    }

    private static void Read(ValueCache cache, List<KeyVersion> versions)
    {
        foreach (var version in versions)
        {
            Assert.Equal(ValueOf(version), cache.Find(version)!.Value.ToArray());
            cache.TakeRead();
        }
    }

    private static byte[] ValueOf(KeyVersion version) => [.. Enumerable.Repeat((byte)version.Modified.Main, ValueBytes)];

    /// <summary>Writes values in one commit each. A value is a part of a larger array, like that of a command.</summary>
    private List<KeyVersion> Write(ValueCache cache, int count)
    {
        var versions = new List<KeyVersion>();
        for (var i = 0; i < count; i++)
        {
            var revision = _store.LoadMetadata().Revision + 1;
            var value = new byte[ValueBytes + 10].AsMemory(5, ValueBytes);
            value.Span.Fill((byte)revision);
            var version = new KeyVersion([1], new Revision(revision, 0), revision, 1, 0, null, cache.Keep(value), new VersionArchive());
            var changes = new StateChanges();
            changes.Add(new StoredVersion(version.Modified, version.Key, value, revision, 1, 0));
            _store.Commit(changes, new StoreMetadata { Revision = revision });
            cache.OnCommitted();
            versions.Add(version);
        }

        return versions;
    }
}
