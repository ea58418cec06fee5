using System.Text;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Model;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Tests.Mvcc;

/// <summary>Tests the estimate from which a member knows whether it can load its state again. Other tests would disturb the heap.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
[Collection(Name)]
[Trait("Tier", "System")]
public sealed class StateMemoryTests
{
    private const string Name = "Heap";

    [Theory]
    [InlineData(100_000, 1, 0)]
    [InlineData(50_000, 2, 0)]
    [InlineData(2_000, 50, 0)]
    [InlineData(100, 3_000, 0)]
    [InlineData(50_000, 1, 1)]
    [InlineData(50_000, 1, 1_000)]
    public void The_estimate_is_near_the_memory_of_a_loaded_state(int keys, int versions, int keysPerLease)
    {
        // The median, because the runtime frees memory of earlier tests at any time, for example that of array pools.
        var (taken, estimate) = Enumerable.Range(0, 5).Select(_ => Load(keys, versions, keysPerLease)).Order().ElementAt(2);

        Assert.InRange(estimate, taken, taken * 8 / 5);
    }

    [Fact]
    public void Deleting_and_compacting_everything_frees_the_memory()
    {
        var store = new MemoryStore();
        var state = new PartitionState(store);
        ulong index = 0;
        void Apply(Command command)
        {
            state.Apply(++index, 1, command);
            state.Commit();
        }

        Apply(new LeaseGrantCommand(1, 60));
        var empty = state.View.MemoryBytes;
        for (var round = 0; round < 3; round++)
        {
            for (var i = 0; i < 100; i++)
            {
                Apply(new PutCommand(new PutOperation(Encoding.ASCII.GetBytes($"k{i}"), "v"u8.ToArray(), Lease: 1)));
            }

            Assert.True(state.View.MemoryBytes > empty + 10_000);
            Apply(new DeleteRangeCommand(new DeleteRangeOperation(KeyRange.OfPrefix("k"u8))));
            Apply(new CompactCommand(state.View.Revision));
            while (state.HasCompactionWork)
            {
                state.Compact(7);
                state.Commit();
            }

            // The store keeps the deletions for watches that start at the compact revision. They do not count as keys.
            Assert.InRange(state.View.MemoryBytes, empty, empty + 2_000);
            Assert.Equal(state.View.MemoryBytes, new PartitionState(store).View.MemoryBytes);
        }
    }

    private static (long Taken, long Estimate) Load(int keys, int versions, int keysPerLease)
    {
        var before = GC.GetTotalMemory(forceFullCollection: true);
        var state = new PartitionState(new GeneratedStore(keys, versions, keysPerLease), cachedValueBytesMax: 0);
        var taken = GC.GetTotalMemory(forceFullCollection: true) - before;

        Assert.Equal(keys, state.View.KeyCount);
        return (taken, state.View.MemoryBytes);
    }
}
