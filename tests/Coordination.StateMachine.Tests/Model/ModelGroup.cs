using System.Buffers;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Model;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Partitions;

namespace Coordination.StateMachine.Tests.Model;

/// <summary>
/// Two replicas of a partition with one log. Each removes compacted history and crashes at its own random times. The first commits every
/// command; the second applies and commits in batches.
/// </summary>
internal sealed class ModelGroup
{
    private readonly Random _random;
    private readonly PartitionPhase _begunAs;
    private readonly List<ReadOnlyMemory<byte>> _log = [];
    private readonly MemoryStore[] _stores = [new(), new()];
    private readonly PartitionState[] _replicas;

    public ModelGroup(uint id, string prefix, Random random)
    {
        (Id, Prefix, _random) = (id, prefix, random);
        _begunAs = id == 0 ? PartitionPhase.Serving : PartitionPhase.Receiving;
        _replicas = [Open(0), Open(1)];
    }

    public uint Id { get; }

    public string Prefix { get; }

    public StoreView View => _replicas[0].View;

    public ApplyResult Apply(Command command)
    {
        var buffer = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(command, buffer);
        _log.Add(buffer.WrittenMemory);
        var result = CatchUp(0);
        _replicas[0].Commit();
        Disturb(0);
        _replicas[0].Commit();
        if (_random.Next(2) == 0)
        {
            CatchUp(1);
            Disturb(1);
        }

        if (_random.Next(3) == 0)
        {
            _replicas[1].Commit();
        }

        return result;
    }

    /// <summary>Returns the views of both replicas after all commands.</summary>
    public StoreView[] Settle()
    {
        CatchUp(1);
        _replicas[1].Commit();
        return [View, _replicas[1].View];
    }

    /// <summary>Removes all compacted history, and returns the puts that each store still has.</summary>
    public IEnumerable<KeyValue[]> RemoveHistory()
    {
        Settle();
        foreach (var replica in _replicas)
        {
            while (replica.HasCompactionWork)
            {
                replica.Compact(5);
                replica.Commit();
            }
        }

        return _stores.Select(static store => store.Changes.Where(static change => change.Version > 0).ToArray());
    }

    private PartitionState Open(int replica) => new(_stores[replica], 0, _begunAs);

    private void Disturb(int replica)
    {
        if (_random.Next(2) == 0)
        {
            _replicas[replica].Compact(_random.Next(4));
        }

        if (_random.Next(12) == 0)
        {
            _replicas[replica] = Open(replica);
        }
    }

    private ApplyResult CatchUp(int replica)
    {
        ApplyResult result = default;
        for (var state = _replicas[replica]; (int)state.AppliedIndex < _log.Count;)
        {
            result = state.Apply(state.AppliedIndex + 1, 1, CommandCodec.Decode(_log[(int)state.AppliedIndex]));
        }

        return result;
    }
}
