using Coordination.Protocol.Etcd;
using Coordination.Snapshots.Bolt;
using Coordination.StateMachine;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Model;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Store;
using Coordination.Storage.Files;
using Google.Protobuf;
using KeyValue = Coordination.Protocol.Etcd.KeyValue;

namespace Coordination.Snapshots.Tests;

/// <summary>Tests the content of snapshots. That a real etcd accepts them is a case of the conformance tests.</summary>
public sealed class SnapshotWriterTests : IDisposable
{
    private readonly MemoryStore _store = new();
    private readonly PartitionState _state;
    private readonly string _path = Path.GetTempFileName();
    private IFile? _file;
    private ulong _index;

    public SnapshotWriterTests() => _state = new PartitionState(_store);

    [Fact]
    public void Keys_have_their_history_and_leases()
    {
        Apply(new LeaseGrantCommand(7, 60));
        Apply(Put("a", "1", lease: 7));
        Apply(Put("a", "2"));
        Apply(new DeleteRangeCommand(new DeleteRangeOperation(KeyRange.OfKey("a"u8))));

        var snapshot = Write([]);

        Assert.Equal(
            [
                "00000000000000025F0000000000000000 a=1 created 2 modified 2 version 1 lease 7",
                "00000000000000035F0000000000000000 a=2 created 2 modified 3 version 2 lease 0",
                "00000000000000045F000000000000000074 a= created 0 modified 0 version 0 lease 0",
            ],
            snapshot.Read("key").Select(static entry => $"{Convert.ToHexString(entry.Key.Span)} {Describe(entry.Value.Span)}"));
        Assert.Equal(
            """{ "ID": "7", "TTL": "60" }""",
            Protocol.Etcd.Records.Lease.Parser.ParseFrom(Assert.Single(snapshot.Read("lease")).Value.Span).ToString());
    }

    [Fact]
    public void A_restored_lease_has_its_owner()
    {
        Apply(new LeaseGrantCommand(7, 60) { Owner = new LeaseOwner("shop", 1) });
        Apply(new LeaseGrantCommand(8, 60));
        var restored = new MemoryStore();

        SnapshotRestore.Run(Write([]), restored);

        Assert.Equal(["shop", null], new PartitionState(restored).Leases.Select(static lease => lease.Owner));
    }

    [Fact]
    public void Keys_of_other_partitions_follow_with_their_create_revisions()
    {
        Apply(Put("a", "1"));
        var other = new StoredVersion(new Revision(900, 3), "b"u8.ToArray(), "2"u8.ToArray(), 800, 5, 0);

        var snapshot = Write([other, other with { Key = "c"u8.ToArray() }]);
        KeyValue[] keys = [.. snapshot.Read("key").Select(static entry => KeyValue.Parser.ParseFrom(entry.Value.Span))];

        Assert.Equal([2, 900, 901], keys.Select(static key => key.ModRevision));
        Assert.Equal([2, 800, 800], keys.Select(static key => key.CreateRevision));
        Assert.Equal([1, 5, 5], keys.Select(static key => key.Version));
        Assert.Equal(["a", "b", "c"], keys.Select(static key => key.Key.ToStringUtf8()));
    }

    [Fact]
    public void Key_of_another_partition_has_its_lease_or_is_left_out()
    {
        Apply(new LeaseGrantCommand(7, 60));
        StoredVersion[] others =
        [
            .. new long[] { 7, 8, 9 }.Select(static lease =>
                new StoredVersion(new Revision(5, 0), new[] { (byte)lease }, default, 5, 1, lease)),
        ];

        var snapshot = Write(others, [new StoredLease(7, 60, 0), new StoredLease(9, 30, 0)]);

        Assert.Equal([7, 9], snapshot.Read("key").Select(static entry => KeyValue.Parser.ParseFrom(entry.Value.Span).Lease));
        Assert.Equal(
            [60, 30], snapshot.Read("lease").Select(static entry => Protocol.Etcd.Records.Lease.Parser.ParseFrom(entry.Value.Span).TTL));
    }

    [Fact]
    public void Users_roles_and_alarms_are_included()
    {
        var basis = _state.View.Metadata;
        Apply(new MetadataWriteCommand(
        [
            AccessRows.Write(basis, new AccessStatus(true, 5, 6)),
            AccessRows.Write(new StoredUser("alice", "hash", ["team"], 1)), AccessRows.Write(new StoredUser("cert", null, [], 1)),
            AccessRows.Write(new StoredRole("team", [new KeyPermission(PermissionKind.ReadWrite, "a"u8.ToArray(), "b"u8.ToArray())])),
        ]));
        Apply(new AlarmCommand(StateMachine.Commands.AlarmAction.Activate, 9, AlarmKind.NoSpace));

        var snapshot = Write([]);

        Assert.Equal(["01", "0000000000000005"], snapshot.Read("auth").Select(static entry => Convert.ToHexString(entry.Value.Span)));
        Assert.Equal(
            [
                """{ "name": "YWxpY2U=", "password": "aGFzaA==", "roles": [ "team" ], "options": { } }""",
                """{ "name": "Y2VydA==", "options": { "noPassword": true } }""",
            ],
            snapshot.Read("authUsers").Select(static entry => User.Parser.ParseFrom(entry.Value.Span).ToString()));
        Assert.Equal(
            """{ "name": "dGVhbQ==", "keyPermission": [ { "permType": "READWRITE", "key": "YQ==", "rangeEnd": "Yg==" } ] }""",
            Role.Parser.ParseFrom(Assert.Single(snapshot.Read("authRoles")).Value.Span).ToString());
        Assert.Equal(9ul, AlarmMember.Parser.ParseFrom(Assert.Single(snapshot.Read("alarm")).Key.Span).MemberID);
    }

    [Fact]
    public void Metadata_has_the_state_and_the_version_of_the_format()
    {
        Apply(Put("a", "1"));
        Apply(new CompactCommand(2));

        var snapshot = Write([]);

        Assert.Equal(
            ["consistent_index", "scheduledCompactRev", "storageVersion"],
            snapshot.Read("meta").Select(static entry => System.Text.Encoding.UTF8.GetString(entry.Key.Span)));
        Assert.Equal("3.6.0"u8, snapshot.Read("meta").Last().Value.Span);
    }

    public void Dispose()
    {
        _file?.Dispose();
        File.Delete(_path);
    }

    private static PutCommand Put(string key, string value, long lease = 0) =>
        new(new PutOperation(System.Text.Encoding.UTF8.GetBytes(key), System.Text.Encoding.UTF8.GetBytes(value), lease));

    private void Apply(Command command)
    {
        _state.Apply(++_index, 1, command);
        _state.Commit();
    }

    private static string Describe(ReadOnlySpan<byte> record)
    {
        var key = KeyValue.Parser.ParseFrom(record);
        return $"{key.Key.ToStringUtf8()}={key.Value.ToStringUtf8()} created {key.CreateRevision} modified {key.ModRevision} "
            + $"version {key.Version} lease {key.Lease}";
    }

    private BoltReader Write(StoredVersion[] others, StoredLease[]? laterLeases = null)
    {
        var writer = new SnapshotWriter(_store, () => others, laterLeases);
        File.WriteAllBytes(_path, [.. writer.Write().SelectMany(static page => page.ToArray())]);
        _file = RealFileSystem.Instance.OpenRead(_path);
        return BoltReader.Open(_file, writer.Length);
    }
}
