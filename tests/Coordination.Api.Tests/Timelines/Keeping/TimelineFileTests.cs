using Coordination.Api.Timelines;
using Coordination.Api.Timelines.Keeping;
using Coordination.Simulation.Files;
using static Coordination.Api.Tests.Timelines.Samples;

namespace Coordination.Api.Tests.Timelines.Keeping;

public sealed class TimelineFileTests : IDisposable
{
    private const string FilePath = "/data/timeline";

    /// <summary>The header, a frame with a record, and a frame with the time and the coverage.</summary>
    private const string Golden = "434f4f5244544c310900000000000000"
        + "2e000000d65cc458122c0a076c6f636b732f61122110051805200128073080e0e58ac1333885e0e58ac13340084a04726f6f745a0161"
        + "1a0000004375646f0880e0e58ac1331a11120f80e0e58ac133ffffffffffffffff7f";

    private readonly SimulatedFileSystem _files = new();
    private readonly TimelineStore _store = NewStore();
    private readonly TimelineFile _file;

    public TimelineFileTests()
    {
        _files.CreateDirectory("/data");
        _file = new TimelineFile(_files, "/data", cluster: 9, Small);
        _store.Coverage.Begin(0, Midnight);
    }

    public void Dispose() => _file.Dispose();

    [Fact]
    public void The_format_is_stable()
    {
        _store.Add("locks/a", Hold(5, 0, ending: Ending.Removed) with { RemovedBy = "root" });

        _file.Save(_store);

        Assert.Equal(Golden, Convert.ToHexStringLower(_files.ReadAllBytes(FilePath)));
    }

    [Fact]
    public void Appended_changes_and_summaries_give_the_same_records_within_a_fixed_size()
    {
        var random = new Random(1);
        for (var (token, second) = (1, 0); second < 300; second++)
        {
            for (var i = 0; i < 200; i++)
            {
                var ending = random.Next(500) == 0 ? Ending.Expired : Ending.Released;
                var hold = Hold(token++, (second * 1000) + i, $"p{random.Next(20)}", ending);
                _store.Add("locks/a", hold with { Ending = Ending.Open });
                _store.Add("locks/a", hold);
            }

            _store.Tick(Midnight + (second * 1000));
            _file.Save(_store);
            Assert.InRange(_files.UsedBytes, 0, Small.Bytes);
        }

        Assert.Equal(Describe(_store), Describe(Load(out var isWhole)));
        Assert.True(isWhole);

        static IEnumerable<(long, long, long, Ending)> Describe(TimelineStore store) => store.Find("locks/a")!.Records
            .Select(static record => (record.FirstRevision, record.Revision, record.Count, record.Ending));
    }

    [Fact]
    public void What_was_open_is_unobserved_since_the_last_save()
    {
        _store.Add("elections/a", Hold(5, 0, ending: Ending.Open));
        _file.Save(_store);
        _store.Tick(Midnight + Hour);
        _file.Save(_store);

        var loaded = Load(out _);

        Assert.Equal(
            (Ending.Unobserved, Midnight + Hour), loaded.Names.Single().Records.Select(static one => (one.Ending, one.End)).Single());
        Assert.Equal(Midnight + Hour, loaded.Coverage.Begin(0, Midnight + (2 * Hour)));
    }

    [Fact]
    public void Damage_anywhere_never_hides_that_records_are_missing()
    {
        for (var token = 1; token <= 3; token++)
        {
            _store.Add("locks/a", Hold(token, token * Hour));
            _store.Tick(Midnight + (token * Hour) + 10);
            _file.Save(_store);
        }

        for (var offset = 0; offset < _files.ReadAllBytes(FilePath).Length; offset++)
        {
            _files.FlipBit(FilePath, (offset * 8L) + (offset % 8));
            var loaded = Load(out var isWhole);
            _files.FlipBit(FilePath, (offset * 8L) + (offset % 8));

            var recordedHours = Math.Max(0, loaded.Coverage.Begin(0, long.MaxValue) - Midnight) / Hour;
            Assert.False(isWhole);
            Assert.InRange(loaded.Find("locks/a")?.Records.Count ?? 0, recordedHours, recordedHours + 1);
        }
    }

    [Fact]
    public void The_file_of_another_cluster_is_ignored()
    {
        _store.Add("locks/a", Hold(1, 0));
        _file.Save(_store);

        Assert.Empty(Load(out _, cluster: 10).Names);
    }

    [Fact]
    public void A_full_disk_keeps_the_earlier_file_and_a_later_save_makes_up_for_it()
    {
        _store.Add("locks/a", Hold(1, 0));
        _file.Save(_store);
        _files.Faults.CapacityBytes = _files.UsedBytes;
        Enumerable.Range(2, 99).ToList().ForEach(token => _store.Add("locks/a", Hold(token, token, ending: Ending.Expired)));

        Assert.ThrowsAny<IOException>(() => _file.Save(_store));
        Assert.ThrowsAny<IOException>(() => _file.Save(_store));
        Assert.Equal(["timeline"], _files.List("/data"));
        Assert.Single(Load(out _).Find("locks/a")!.Records);

        _files.Faults.CapacityBytes = long.MaxValue;
        _file.Save(_store);
        Assert.Equal(100, Load(out _).Find("locks/a")!.Records.Count);
    }

    private TimelineStore Load(out bool isWhole, ulong cluster = 9)
    {
        var store = NewStore();
        using var file = new TimelineFile(_files, "/data", cluster, Small);
        isWhole = file.Load(store);
        return store;
    }
}
