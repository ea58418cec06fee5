using Coordination.Raft.Identity;
using Coordination.StateMachine.Commands;

namespace Coordination.Replication.Proposals;

/// <summary>Copies encoded commands into arrays. The log and the latest values of a partition keep these in memory.</summary>
internal static class CommandMemory
{
    /// <summary>The number of successive commands after which a partition gets the shared arrays of a thread.</summary>
    private const int RunMin = 16;

    [ThreadStatic]
    private static (PartitionId Partition, SharedChunks? Chunks) _owner;

    [ThreadStatic]
    private static (PartitionId Partition, long Length) _run;

    /// <summary>
    /// Copies a command. Commands of a busy partition share an array. Partitions never do, because the log of a quiet one would keep the
    /// commands of a busy one in memory.
    /// </summary>
    public static ReadOnlyMemory<byte> Copy(PartitionId partition, ReadOnlySpan<byte> command)
    {
        _run = (partition, _run.Partition == partition ? _run.Length + 1 : 1);
        if (_owner.Chunks is null || (_owner.Partition != partition && _run.Length >= RunMin))
        {
            _owner = (partition, new SharedChunks());
        }

        return _owner.Partition == partition ? _owner.Chunks.Copy(command) : command.ToArray();
    }
}
