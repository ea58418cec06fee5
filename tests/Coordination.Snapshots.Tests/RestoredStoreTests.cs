using System.Security.Cryptography;
using System.Text;
using Coordination.Protocol.Etcd;
using Coordination.Snapshots.Bolt;
using Coordination.StateMachine.Model;
using Coordination.StateMachine.Mvcc;
using Google.Protobuf;
using KeyValue = Coordination.Protocol.Etcd.KeyValue;

namespace Coordination.Snapshots.Tests;

/// <summary>Restores snapshots as etcd and earlier releases wrote them.</summary>
public sealed class RestoredStoreTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("restored-store-");

    [Fact]
    public void Alarms_of_the_old_members_end()
    {
        BoltEntry[] alarms =
        [
            .. new[] { AlarmType.Nospace, AlarmType.Corrupt }.Select(static kind =>
                new BoltEntry(new AlarmMember { MemberID = 9, Alarm = kind }.ToByteArray(), default)),
        ];
        using var file = SnapshotFile.Open(Write(new BoltBucket("alarm", alarms), Keys(Put("a", 2))), PathOf("temporary"), false);
        var store = new MemoryStore();

        SnapshotRestore.Run(file.Content, store);

        Assert.Empty(store.LoadMetadata().Alarms);
    }

    [Fact]
    public void Key_without_its_lease_is_left_out()
    {
        using var store = Open(Keys(Put("config", 2), Put("lock", 3, lease: 7)));

        Assert.Equal(["config"], Read(store));
    }

    [Fact]
    public void Key_without_its_lease_stays_if_it_stays_in_etcd()
    {
        using var store = Open(Keys(Put("lock", 2, lease: 7)), new BoltBucket("members", [new BoltEntry("1"u8.ToArray(), default)]));

        Assert.Equal(0, Assert.Single(store.Read(ByteString.CopyFromUtf8("lock"), ByteString.Empty)).Lease);
    }

    [Fact]
    public void Later_waiters_follow_the_holder_although_their_partition_has_lower_revisions()
    {
        // The snapshot has the second waiter already, and lacks the lease of the first one.
        using var store = Open(Keys(Put("first", 100, lease: 7), Put("holder", 101), Put("second", 102)));

        store.Replay(static replay =>
        {
            replay.AddLease(new LeaseGrantRequest { ID = 7, TTL = 60 });
            replay.Apply([new Event { Kv = Put("first", 5, lease: 7) }]);
            replay.Apply([new Event { Kv = Put("second", 6) }]);
            replay.Apply([new Event { Type = Event.Types.EventType.Delete, Kv = Put("deleted before the snapshot", 7) }]);
        });
        store.Save(PathOf("saved"));

        using var saved = SnapshotFile.Open(PathOf("saved"), PathOf("temporary"), skipsDigest: false);
        var keys = saved.Content.Read("key").Select(static entry => KeyValue.Parser.ParseFrom(entry.Value.Span))
            .Reverse().DistinctBy(static key => key.Key).OrderBy(static key => key.CreateRevision);
        Assert.Equal(["holder 0", "first 7", "second 0"], keys.Select(static key => $"{key.Key.ToStringUtf8()} {key.Lease}"));
    }

    [Fact]
    public void Trial_finds_a_missing_lease_and_leaves_the_store_unchanged()
    {
        using var store = Open(Keys(Put("a", 2)));
        var trial = store.CreateTrial();

        trial.Apply([new Event { Kv = Put("b", 3) }]);

        Assert.Equal(2, trial.KeyCount);
        Assert.Throws<InvalidDataException>(() => trial.Apply([new Event { Kv = Put("c", 4, lease: 7) }]));
        Assert.Equal(["a"], Read(store));
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static KeyValue Put(string key, long revision, long lease = 0) => new()
    {
        Key = ByteString.CopyFrom(key, Encoding.UTF8),
        CreateRevision = revision,
        ModRevision = revision,
        Version = 1,
        Lease = lease,
    };

    private static BoltBucket Keys(params KeyValue[] keys) => new("key", [.. keys.Select(static key =>
    {
        var revision = new byte[17];
        EtcdRecord.WriteRevision(new Revision(key.ModRevision, 0), revision);
        return new BoltEntry(revision, key.ToByteArray());
    })]);

    private static IEnumerable<string> Read(RestoredStore store) =>
        store.Read(ByteString.CopyFrom(0), ByteString.CopyFrom(0)).Select(static key => key.Key.ToStringUtf8());

    private RestoredStore Open(params BoltBucket[] buckets) => RestoredStore.Open(Write(buckets), PathOf("store"));

    private string Write(params BoltBucket[] buckets)
    {
        byte[] content = [.. BoltWriter.Write(buckets, BoltWriter.Measure(buckets).Last()).SelectMany(static page => page.ToArray())];
        File.WriteAllBytes(PathOf("snapshot"), [.. content, .. SHA256.HashData(content)]);
        return PathOf("snapshot");
    }

    private string PathOf(string name) => Path.Combine(_folder.FullName, name);
}
