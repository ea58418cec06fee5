using Coordination.Server.Compaction;

namespace Coordination.Server.Tests.Compaction;

/// <summary>A store whose revision the test sets, and which notes what it is asked to compact.</summary>
internal sealed class FakeStore : ICompactable
{
    public uint Partition { get; init; }

    public bool IsLeader { get; set; } = true;

    public long Revision { get; set; } = 1;

    public bool Succeeds { get; set; } = true;

    public Exception? Failure { get; set; }

    public List<long> Compacted { get; } = [];

    public Task<bool> CompactAsync(long revision)
    {
        Compacted.Add(revision);
        return Failure is null ? Task.FromResult(Succeeds) : Task.FromException<bool>(Failure);
    }
}
