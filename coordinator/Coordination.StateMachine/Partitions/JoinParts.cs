using Coordination.StateMachine.Store;

namespace Coordination.StateMachine.Partitions;

/// <summary>
/// The parts of unfinished joins, by the retired partition. Each part is a stored row, so a join continues after a restart or a snapshot.
/// Only the applying thread uses it.
/// </summary>
internal sealed class JoinParts(StateChanges changes)
{
    private readonly Dictionary<uint, List<(JoinPartCommand Command, int Bytes)>> _parts = [];

    /// <summary>Gets the size of all parts.</summary>
    public long Bytes { get; private set; }

    /// <summary>Restores a stored part. The parts of a join can come in any order.</summary>
    public void Restore(ReadOnlyMemory<byte> row) => Keep(PartitionRows.DecodeJoinPart(row.ToArray()), row.Length);

    /// <summary>Adds a part if it is the next one. Returns the number of keys that have arrived.</summary>
    public int Add(JoinPartCommand command)
    {
        // After --force-new-cluster, the partition can have retired again with other keys.
        var from = command.Part.From;
        if (_parts.GetValueOrDefault(from) is [var (known, _), ..]
            && (known.Part.Revision != command.Part.Revision || known.Total != command.Total))
        {
            Remove(from);
        }

        var count = _parts.GetValueOrDefault(from)?.Sum(static part => part.Command.Part.Keys.Count) ?? 0;
        if (command.First != count || command.Part.Keys.Count == 0)
        {
            return count;
        }

        // The keys of the decoded row do not keep the buffer of the log entry in memory.
        var row = PartitionRows.Encode(command);
        changes.SetPartitionRow(PartitionRows.KeyOf(command), row);
        Keep(PartitionRows.DecodeJoinPart(row), row.Length);
        return count + command.Part.Keys.Count;
    }

    /// <summary>Removes the parts of a partition, and returns their keys in order.</summary>
    public IReadOnlyList<StoredVersion> Take(uint from)
    {
        StoredVersion[] keys =
            [.. _parts[from].OrderBy(static part => part.Command.First).SelectMany(static part => part.Command.Part.Keys)];
        Remove(from);
        return keys;
    }

    /// <summary>Removes the parts of partitions that have no delegation any more, for example after a forced drop.</summary>
    public void Retain(Ownership ownership)
    {
        foreach (var from in _parts.Keys.Except(ownership.Delegations.Select(static delegation => delegation.Partition)).ToList())
        {
            Remove(from);
        }
    }

    private void Keep(JoinPartCommand command, int bytes)
    {
        _parts.TryAdd(command.Part.From, []);
        _parts[command.Part.From].Add((command, bytes));
        Bytes += bytes;
    }

    private void Remove(uint from)
    {
        foreach (var (command, bytes) in _parts[from])
        {
            changes.SetPartitionRow(PartitionRows.KeyOf(command), null);
            Bytes -= bytes;
        }

        _parts.Remove(from);
    }
}
