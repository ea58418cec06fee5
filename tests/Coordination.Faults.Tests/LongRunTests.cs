using Coordination.Faults.Tests.Rounds;

namespace Coordination.Faults.Tests;

/// <summary>
/// Runs FAULT_ROUNDS random faults, one after another. FAULT_SEED repeats the plan of an earlier run. FAULT_KINDS selects faults by name,
/// separated by commas.
/// </summary>
public sealed class LongRunTests
{
    [Fact(Explicit = true)]
    public async Task Faults_one_after_another_break_no_promise()
    {
        var rounds = TestSetting.Number("FAULT_ROUNDS") ?? 300;
        var seed = TestSetting.Number("FAULT_SEED") ?? Random.Shared.Next(1_000_000);
        var report = TestContext.Current.TestOutputHelper!;
        await new FaultRun(seed, rounds, Kinds(), report.WriteLine).Run();
    }

    private static IReadOnlyList<Fault> Kinds() => Environment.GetEnvironmentVariable("FAULT_KINDS") is { Length: > 0 } names
        ? [.. names.Split(',').Select(FaultCatalog.Find)]
        : FaultCatalog.All;
}
