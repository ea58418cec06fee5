using Coordination.Faults.Tests.Memory;

namespace Coordination.Faults.Tests;

/// <summary>
/// A server's memory ends under load. MEMORY_RUNS repeats it so many times with one and three members, and with large values.
/// </summary>
public sealed class MemoryEndTests
{
    private static readonly (int Members, int Puts, int ValueBytes)[] Kinds =
        [(1, 100, 200), (3, 100, 200), (1, 1, 1 << 20), (3, 1, 1 << 20)];

    /// <summary>With the smallest ones, the memory ends in most runs. With the largest one, the member refuses writes before.</summary>
    private static readonly int[] HeapsMebibytes = [24, 28, 32, 36, 152];

    /// <summary>The same for large values.</summary>
    private static readonly int[] HeapsForLargeValues = [48, 56, 64, 80, 152];

    [Fact]
    public Task The_end_of_a_servers_memory_damages_no_data() => Play(members: 1, puts: 100, valueBytes: 200, heapMebibytes: 24);

    [Fact(Explicit = true)]
    public async Task The_end_of_the_leaders_memory_damages_no_data_in_many_runs()
    {
        var runs = TestSetting.Number("MEMORY_RUNS") ?? 100;
        for (var run = 0; run < runs; run++)
        {
            var (members, puts, valueBytes) = Kinds[run % Kinds.Length];
            var heaps = puts == 1 ? HeapsForLargeValues : HeapsMebibytes;
            await Play(members, puts, valueBytes, heaps[run % heaps.Length]);
        }
    }

    private static async Task Play(int members, int puts, int valueBytes, int heapMebibytes)
    {
        var run = await ExhaustedMemory.Play(members, puts, valueBytes, heapMebibytes, TestContext.Current.CancellationToken);
        TestContext.Current.TestOutputHelper!.WriteLine(run);
    }
}
