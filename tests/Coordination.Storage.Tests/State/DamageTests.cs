using System.Buffers.Binary;
using Coordination.Storage.State;

namespace Coordination.Storage.Tests.State;

/// <summary>
/// Damages every kind of file in a store. The store must report this when it is opened or read, or still have exactly the same content.
/// </summary>
[Trait("Tier", "System")]
public sealed class DamageTests : IDisposable
{
    private const int FlipsPerFile = 40;
    private const ulong LastIndex = 91;
    private readonly StateFixture _fixture = new();
    private readonly IReadOnlyList<string> _expected;
    private int _copies;

    public DamageTests()
    {
        using var store = _fixture.Open();
        for (var i = 0; i < 3; i++)
        {
            StateFixture.Put(store, 2 + (i * 30), 30, valueBytes: 500);
            Assert.Equal((ulong)(31 + (i * 30)), store.Flush());
        }

        _expected = StateFixture.Describe(store);
    }

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData("*.sst")]
    [InlineData("MANIFEST-*")]
    [InlineData("CURRENT")]
    public void Flipped_byte_is_never_returned(string pattern)
    {
        var random = new Random(1);
        List<(string Name, string Damage, Action<string> Harm)> flips = [];
        foreach (var name in NamesOf(pattern))
        {
            var length = (int)new FileInfo(Path.Combine(_fixture.StorePath, name)).Length;
            for (var i = 0; i < FlipsPerFile; i++)
            {
                var offset = i < length ? (i * length / FlipsPerFile) + random.Next(Math.Max(1, length / FlipsPerFile)) : i % length;
                var mask = (byte)(1 << random.Next(8));
                flips.Add((name, $"byte {offset} of {length} ^ {mask}", path => Flip(path, offset, mask)));
            }
        }

        // Opening a store is mostly a wait for the disk.
        var noticed = flips.AsParallel().WithDegreeOfParallelism(4).Sum(flip => Try(flip.Name, flip.Damage, flip.Harm));
        Assert.True(noticed > 0, "No damage was noticed.");
    }

    [Theory]
    [InlineData("*.sst")]
    [InlineData("MANIFEST-*")]
    [InlineData("CURRENT")]
    public void Truncated_or_missing_file_is_detected(string pattern)
    {
        foreach (var name in NamesOf(pattern))
        {
            Assert.Equal(1, Try(name, "removed", File.Delete));
            Assert.Equal(1, Try(name, "emptied", path => File.WriteAllBytes(path, [])));
            Assert.Equal(1, Try(name, "halved", Halve));
        }
    }

    /// <summary>The damaged file may contain the name of a manifest that does not exist.</summary>
    [Fact]
    public void Every_flipped_bit_in_the_reference_to_the_manifest_is_reported()
    {
        var length = (int)new FileInfo(Path.Combine(_fixture.StorePath, "CURRENT")).Length;
        for (var bit = 0; bit < length * 8; bit++)
        {
            var mask = (byte)(1 << (bit % 8));
            Assert.Equal(1, Try("CURRENT", $"bit {bit}", path => Flip(path, bit / 8, mask)));
        }
    }

    /// <summary>If a manifest ends between two records, RocksDB accepts it, and opens an earlier state of the store.</summary>
    [Fact]
    public void Truncated_manifest_is_reported()
    {
        var name = Assert.Single(NamesOf("MANIFEST-*"));
        var ends = RecordEnds(File.ReadAllBytes(Path.Combine(_fixture.StorePath, name)));
        Assert.InRange(ends.Count, 5, 100);
        foreach (var end in ends.SkipLast(1))
        {
            Assert.Equal(1, Try(name, $"cut at {end}", path => File.WriteAllBytes(path, File.ReadAllBytes(path)[..end])));
        }
    }

    /// <summary>Returns the ends of the records in RocksDB's log format: a checksum, two bytes of length, a type and the content.</summary>
    private static List<int> RecordEnds(byte[] log)
    {
        List<int> ends = [];
        for (var end = 0; end < log.Length;)
        {
            end += 7 + BinaryPrimitives.ReadUInt16LittleEndian(log.AsSpan(end + 4));
            ends.Add(end);
        }

        return ends;
    }

    private string[] NamesOf(string pattern)
    {
        string[] names = [.. Directory.GetFiles(_fixture.StorePath, pattern).Select(path => Path.GetFileName(path)).Order()];
        Assert.NotEmpty(names);
        return names;
    }

    /// <summary>Damages a file in a copy of the store, and reads all of it. Returns 1 if the damage was detected.</summary>
    private int Try(string name, string damage, Action<string> harm)
    {
        var copy = _fixture.PathOf($"copy-{Interlocked.Increment(ref _copies)}");
        Directory.CreateDirectory(copy);
        foreach (var file in Directory.GetFiles(_fixture.StorePath))
        {
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        }

        harm(Path.Combine(copy, name));
        RocksDbStateStore? store = null;
        try
        {
            store = RocksDbStateStore.Open(copy, StateFixture.Options, LastIndex);
            Assert.True(_expected.SequenceEqual(StateFixture.Describe(store)), $"{name}, {damage}: other contents were read.");
            return 0;
        }
        catch (IOException failure)
        {
            var noticed = Assert.IsType<StateStoreCorruptException>(failure);
            Assert.StartsWith(copy, noticed.Path, StringComparison.Ordinal);

            // For some kinds of damage to tables, RocksDB does not report the file.
            var isNamed = failure.Message.Contains(Path.Combine(copy, name), StringComparison.Ordinal)
                || (name.EndsWith(".sst", StringComparison.Ordinal)
                    && failure.Message.StartsWith($"{copy}: the state store is damaged: one of its tables", StringComparison.Ordinal));
            Assert.True(isNamed, $"{name}, {damage}: not named in: {failure.Message}");

            // The owner of the store must be notified, too, not only the reader.
            Assert.True(store is null || store.Failed.IsCompleted, $"{name}, {damage}: the store does not say that it failed.");
            return 1;
        }
        finally
        {
            store?.Dispose();
            Directory.Delete(copy, recursive: true);
        }
    }

    private static void Halve(string path)
    {
        var bytes = File.ReadAllBytes(path);
        File.WriteAllBytes(path, bytes[..(bytes.Length / 2)]);
    }

    private static void Flip(string path, int offset, byte mask)
    {
        var bytes = File.ReadAllBytes(path);
        bytes[offset] ^= mask;
        File.WriteAllBytes(path, bytes);
    }
}
