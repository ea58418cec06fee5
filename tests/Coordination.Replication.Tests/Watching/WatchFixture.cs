using System.Text;
using Coordination.Replication.Watching;
using Coordination.StateMachine;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Replication.Tests.Watching;

/// <summary>A state machine and the hub of its watches. The fixture replaces the owner of a replica.</summary>
internal sealed class WatchFixture
{
    private readonly List<AppliedWrite> _unpublished = [];
    private ulong _index;
    private Ownership _ownership;

    public WatchFixture(WatchHubOptions? options = null, long cacheBytes = 0, PartitionPhase begunAs = PartitionPhase.Serving)
    {
        State = new PartitionState(Store, cacheBytes, begunAs);
        _ownership = State.View.Ownership;
        Hub = new WatchHub(() => State.View, Encoder, options ?? new WatchHubOptions(), Time, NullLogger.Instance);
    }

    public HistoryStore Store { get; } = new();

    public PartitionState State { get; }

    public TextEncoder Encoder { get; } = new();

    public FakeTimeProvider Time { get; } = new();

    public WatchHub Hub { get; }

    public long Revision => State.View.Revision;

    public static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    public static PutOperation PutOf(string key, string value) => new(Bytes(key), Bytes(value));

    /// <summary>Returns the range of a key, or from one key to another; "*" means no end.</summary>
    public static KeyRange RangeOf(string key, string? end = null) =>
        KeyRange.FromRequest(Bytes(key), end == "*" ? [0] : end is null ? [] : Bytes(end));

    public static WatchCreation Watch(string key, string? end = null, long from = 0) => new(RangeOf(key, end)) { StartRevision = from };

    public WatchClient Open() => new(Hub.OpenStream());

    public long Put(string key, string value = "") => Apply(new PutCommand(PutOf(key, value)));

    public long Delete(string key, string? end = null) => Apply(new DeleteRangeCommand(new DeleteRangeOperation(RangeOf(key, end))));

    public long Txn(params Operation[] operations) => Apply(new TxnCommand(new TxnOperation([], operations, [])));

    /// <summary>Compacts, and removes all compacted history.</summary>
    public void Compact(long revision)
    {
        Apply(new CompactCommand(revision));
        State.Compact(int.MaxValue);
        State.Commit();
    }

    /// <summary>Applies, commits and publishes a command.</summary>
    public long Apply(Command command)
    {
        ApplyOnly(command);
        Publish();
        return Revision;
    }

    /// <summary>Applies and commits a command, which is published later.</summary>
    public void ApplyOnly(Command command)
    {
        var before = Revision;
        var result = State.Apply(++_index, 1, command);
        Assert.Equal(ApplyError.None, result.Error);
        if (result.Adopted is { } adopted)
        {
            Hub.Adopting(adopted, result.Revision);
        }

        if (State.LastEvents.Count > 0 || result.Revision != before || result.Delegated is not null)
        {
            _unpublished.Add(new AppliedWrite(result.Revision, [.. State.LastEvents])
            {
                PreviousRevision = before,
                IsLarge = State.LacksLastEvents,
                Delegated = result.Delegated,
            });
        }

        State.Commit();
    }

    public void Publish()
    {
        if (_unpublished.Count > 0)
        {
            Hub.Publish([.. _unpublished]);
            _unpublished.Clear();
        }

        if (State.View.Ownership != _ownership)
        {
            _ownership = State.View.Ownership;
            Hub.OwnershipChanged();
        }
    }

    /// <summary>Moves the keys of a prefix to another partition.</summary>
    public void Move(string prefix, uint target = 1) => Apply(new DelegatePrefixCommand(Bytes(prefix), target));

    /// <summary>Discards writes that were not published to the hub.</summary>
    public void ForgetUnpublished() => _unpublished.Clear();
}
