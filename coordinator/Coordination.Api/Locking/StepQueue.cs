using Google.Protobuf;

namespace Coordination.Api.Locking;

/// <summary>
/// The steps of a stream until they have ended. Writes wait while earlier ones run, and then share a transaction, and so a log entry. Each
/// partition is limited separately, so a leaderless partition delays only its own writes. Not thread-safe.
/// </summary>
/// <param name="partitionOf">Returns the partition of a key.</param>
/// <param name="merges">False to give each write its own transaction.</param>
internal sealed class StepQueue(Func<ByteString, uint> partitionOf, bool merges)
{
    /// <summary>With two, the member proposes one while it syncs the other.</summary>
    private const int RunningWritesMax = 2;
    private const int RunningReadsMax = 32;
    private const int StartedWritesMax = 128;

    /// <summary>Leaves room for the nested operations within the default of <c>--max-txn-ops</c>.</summary>
    private const int MergedMax = 32;

    private readonly Dictionary<uint, PartitionSteps> _partitions = [];

    /// <summary>Gets the number of steps that wait or run.</summary>
    public int Count { get; private set; }

    public long Bytes { get; private set; }

    public void Add(LockStep step)
    {
        var partition = partitionOf(step.Key);
        if (!_partitions.TryGetValue(partition, out var steps))
        {
            _partitions[partition] = steps = new PartitionSteps();
        }

        (step.IsWrite ? steps.Writes : step.Kind == StepKind.Confirmation ? steps.Confirmations : steps.Reads).Enqueue(step);
        Count++;
        Bytes += step.Bytes;
    }

    /// <summary>Adds the batches that can begin now to a list.</summary>
    public void Take(List<StepBatch> batches)
    {
        foreach (var (partition, steps) in _partitions)
        {
            if (steps.RunningWrites < RunningWritesMax)
            {
                TakeWrites(partition, steps, batches);
            }

            // Confirmations are small, and a heartbeat of many holders must not need a round to the leader for each few of them.
            while (((steps.RunningReads < RunningReadsMax ? TakeNext(steps.Reads) : null) ?? TakeNext(steps.Confirmations)) is { } read)
            {
                steps.RunningReads++;
                batches.Add(new StepBatch(partition, read));
            }
        }
    }

    public void OnEnded(StepBatch batch)
    {
        var steps = _partitions[batch.Partition];
        _ = batch.IsWrite ? steps.RunningWrites-- : steps.RunningReads--;
        foreach (var step in batch.Steps)
        {
            Remove(step);
        }

        // An idle stream must not keep the queues of its largest burst.
        if (steps is { RunningWrites: 0, RunningReads: 0, Writes.Count: 0, Reads.Count: 0, Confirmations.Count: 0 })
        {
            _partitions.Remove(batch.Partition);
        }
    }

    private void TakeWrites(uint partition, PartitionSteps steps, List<StepBatch> batches)
    {
        StepBatch? open = null;
        for (var taken = 0; taken < StartedWritesMax && TakeNext(steps.Writes) is { } write; taken++)
        {
            var canMerge = merges && !write.IsAlone;
            if (canMerge && open is not null && !open.Steps.Exists(write.ConflictsWith))
            {
                open.Steps.Add(write);
                open = open.Steps.Count < MergedMax ? open : null;
                continue;
            }

            steps.RunningWrites++;
            batches.Add(new StepBatch(partition, write));
            open ??= canMerge ? batches[^1] : null;
        }
    }

    private LockStep? TakeNext(Queue<LockStep> steps)
    {
        while (steps.TryDequeue(out var step))
        {
            if (step.Acquisition is not { HasEnded: true })
            {
                return step;
            }

            Remove(step);
        }

        return null;
    }

    private void Remove(LockStep step)
    {
        Count--;
        Bytes -= step.Bytes;
    }

    private sealed class PartitionSteps
    {
        public Queue<LockStep> Writes { get; } = new();

        public Queue<LockStep> Reads { get; } = new();

        public Queue<LockStep> Confirmations { get; } = new();

        public int RunningWrites { get; set; }

        public int RunningReads { get; set; }
    }
}
