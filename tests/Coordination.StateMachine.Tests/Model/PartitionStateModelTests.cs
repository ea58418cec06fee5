using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Model;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Tests.Model;

/// <summary>
/// Runs random histories on the state machine and on <see cref="NaiveState"/>. Every result, every event and every read of uncompacted
/// revisions must be equal, with commits, compaction in slices and crashes that lose uncommitted changes.
/// </summary>
[Trait("Tier", "System")]
public sealed class PartitionStateModelTests
{
    private const int CasesPerBatch = 150;
    private const int CommandsPerCase = 120;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    public void Random_histories_agree_with_the_naive_state(int batch)
    {
        for (var i = 0; i < CasesPerBatch; i++)
        {
            RunCase((batch * CasesPerBatch) + i);
        }
    }

    /// <summary>So many versions of a few keys that most are in the archive.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Long_histories_agree_with_the_naive_state(int seed)
    {
        var random = new Random(seed);
        var run = new ModelRun(seed, cacheBytes: 1_000);
        run.Apply(new LeaseGrantCommand(long.MaxValue, 60));
        for (var i = 0; i < 4_000; i++)
        {
            byte[] key = [(byte)Math.Min(random.Next(4), random.Next(4))];
            run.Apply(random.Next(30) == 0
                ? new DeleteRangeCommand(new DeleteRangeOperation(KeyRange.OfKey(key)))
                : new PutCommand(new PutOperation(key, new[] { (byte)i }, random.Next(2) * long.MaxValue)));
            if (random.Next(700) == 0)
            {
                run.Apply(new CompactCommand(random.NextInt64(run.Naive.Moment.CompactRevision, run.Naive.Revision + 1)));
            }

            if (random.Next(10) == 0)
            {
                run.State.Commit();
                run.State.Compact(random.Next(100));
            }

            if (random.Next(100) == 0)
            {
                run.State.Commit();
                run.CompareReads(revision => new RangeOperation(KeyRange.Between([0], null))
                {
                    Revision = random.NextInt64(Math.Max(0, run.Naive.Moment.CompactRevision - 1), revision + 1),
                });
            }

            if (random.Next(1_000) == 0)
            {
                run.Crash();
            }
        }

        run.CompareStore();
    }

    private static void RunCase(int seed)
    {
        var random = new Random(seed);
        var commands = new RandomCommands(random);
        var run = new ModelRun(seed, random.Next(3) * 2);
        for (var i = 0; i < CommandsPerCase; i++)
        {
            run.Apply(commands.NextCommand(run.Naive.Revision, run.Naive.Moment.MetadataVersion));
            if (random.Next(3) == 0)
            {
                run.State.Compact(random.Next(8));
            }

            if (random.Next(2) == 0)
            {
                run.State.Commit();
                run.CompareReads(commands.Range);
            }

            if (random.Next(30) == 0)
            {
                run.CompareStore();
            }

            if (random.Next(20) == 0)
            {
                run.Crash();
                run.CompareReads(commands.Range);
            }
        }

        run.CompareStore();
        run.CompareReads(commands.Range);
        run.CompareLeases();
    }
}
