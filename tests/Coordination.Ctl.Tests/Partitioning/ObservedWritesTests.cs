using Coordination.Ctl.Partitioning;
using Coordination.Protocol.Etcd;
using Google.Protobuf;

namespace Coordination.Ctl.Tests.Partitioning;

public sealed class ObservedWritesTests
{
    private readonly ObservedWrites _writes = new(ByteString.CopyFromUtf8("t/"));

    [Fact]
    public void A_revision_counts_once()
    {
        _writes.Add([Change("t/a/1", 2), Change("t/a/2", 2), Change("t/a/3", 2), Change("t/b/1", 3), Change("t/b/1", 4)]);

        var share = Assert.Single(_writes.Folders.Choose(ByteString.Empty, total: 3, limit: 2));
        Assert.Equal(("t/b/", 2), (share.Prefix.ToStringUtf8(), share.Amount));
        Assert.Null(_writes.Connected);
    }

    [Fact]
    public void Puts_of_one_revision_connect_folders_and_deletions_do_not()
    {
        _writes.Add([Change("t/a/1", 2, Event.Types.EventType.Delete), Change("t/b/1", 2, Event.Types.EventType.Delete)]);
        Assert.Null(_writes.Connected);

        _writes.Add([Change("t/a/1", 3), Change("t/b/1", 3)]);
        Assert.Equal((ByteString.CopyFromUtf8("t/a/"), ByteString.CopyFromUtf8("t/b/")), _writes.Connected);
    }

    private static Event Change(string key, long revision, Event.Types.EventType type = Event.Types.EventType.Put) =>
        new() { Type = type, Kv = new KeyValue { Key = ByteString.CopyFromUtf8(key), ModRevision = revision } };
}
