using Coordination.StateMachine.Model;
using Coordination.StateMachine.Partitions;

namespace Coordination.StateMachine.Tests.Model;

/// <summary>
/// Runs random histories in which keys and leases move between partitions, on a partition that serves from the beginning and on one that
/// first receives its keys. Rejections, reads, watches, copies and the stored state must match <see cref="NaiveState"/>, with commits,
/// compaction in slices and crashes.
/// </summary>
[Trait("Tier", "System")]
public sealed class PartitionMovesModelTests
{
    private const int CasesPerBatch = 100;
    private const int CommandsPerCase = 150;

    [Theory]
    [InlineData(PartitionPhase.Serving, 0)]
    [InlineData(PartitionPhase.Serving, 1)]
    [InlineData(PartitionPhase.Serving, 2)]
    [InlineData(PartitionPhase.Receiving, 3)]
    [InlineData(PartitionPhase.Receiving, 4)]
    [InlineData(PartitionPhase.Receiving, 5)]
    public void Random_moves_agree_with_the_naive_state(PartitionPhase begunAs, int batch)
    {
        for (var i = 0; i < CasesPerBatch; i++)
        {
            RunCase((batch * CasesPerBatch) + i, begunAs);
        }
    }

    private static void RunCase(int seed, PartitionPhase begunAs)
    {
        var random = new Random(seed);
        var commands = new RandomPartitionCommands(random);
        var run = new ModelRun(seed, random.Next(3) * 2, begunAs);
        for (var i = 0; i < CommandsPerCase; i++)
        {
            run.Apply(commands.Next(run.Naive));
            if (random.Next(3) == 0)
            {
                run.State.Compact(random.Next(8));
            }

            if (random.Next(2) == 0)
            {
                run.State.Commit();
                run.CompareReads(commands.Range);
                run.ComparePartition();
                run.CompareLeases();
            }

            if (random.Next(20) == 0)
            {
                run.CompareStore();
            }

            if (random.Next(15) == 0)
            {
                run.Crash();
                run.CompareReads(commands.Range);
                run.ComparePartition();
                run.CompareLeases();
            }
        }

        run.CompareStore();
        run.ComparePartition();
    }
}
