using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Coordination.Conformance.Tests.Calls;
using Coordination.Conformance.Tests.Durability.Kills;
using Coordination.Conformance.Tests.Targets;

namespace Coordination.Conformance.Tests.Durability.Damage;

/// <summary>
/// Damages files of a data directory, each in a separate copy. The server must either refuse to serve and name the file, or serve exactly
/// the original data. By default, some files of each kind are damaged in one way each. CRASH_DAMAGES sets the number of ways for every file
/// ("all" for all of them), and CRASH_SEED selects them.
/// </summary>
[Needs(nameof(Capabilities.GuardsItsFiles))]
public sealed class DamageTests
{
    private const string DamagesVariable = "CRASH_DAMAGES";
    private const int FilesOfAKindDefault = 2;
    private const int FilesAtATime = 3;
    [Theory, OnEveryLoneServer]
    public async Task A_damaged_file_of_a_small_store_is_named_and_never_served(IConformanceTarget target) =>
        await DamageFiles(target, new ServerSettings(), SmallLoad);

    [Theory, OnEveryLoneServer]
    [Trait("Tier", "Long")]
    public async Task A_damaged_file_of_a_store_with_many_files_is_named_and_never_served(IConformanceTarget target) =>
        await DamageFiles(target, new ServerSettings { SnapshotCount = 150, SnapshotCatchUpEntries = 400 }, LargeLoad);

    private static async Task DamageFiles(IConformanceTarget target, ServerSettings settings, Func<Connection, Task> load)
    {
        var seed = TestSetting.Number("CRASH_SEED") ?? Random.Shared.Next(1_000_000);
        var clock = Stopwatch.StartNew();
        var original = await DamagedStore.Fill(target, settings, load);
        var random = new Random(seed);
        var found = new ConcurrentQueue<string>();
        var verdicts = new ConcurrentDictionary<string, int>();

        // A file has chance of its own, so that the plan does not depend on which is damaged first.
        var files = Draw(original.Files, random).Select(file => (Name: file, Chance: new Random(random.Next()))).ToArray();
        await Parallel.ForEachAsync(files, new ParallelOptions { MaxDegreeOfParallelism = FilesAtATime }, async (file, _) =>
        {
            foreach (var damage in Draw(FileDamage.Possible(original.LengthOf(file.Name), file.Chance), file.Chance))
            {
                var verdict = await original.Judge(file.Name, damage);
                verdicts.AddOrUpdate(verdict.Kind, 1, static (_, count) => count + 1);
                if (verdict.Violation is { } violation)
                {
                    found.Enqueue($"{file.Name} {damage}: {violation}");
                }
            }
        });

        TestContext.Current.TestOutputHelper!.WriteLine(
            $"DAMAGES {(found.IsEmpty ? "ok" : "violation")} target={target.Name} seed={seed} files={files.Length} "
            + string.Join(' ', verdicts.Select(verdict => $"{verdict.Key}={verdict.Value}"))
            + $" seconds={clock.Elapsed.TotalSeconds.ToString("F0", CultureInfo.InvariantCulture)}");
        Assert.True(found.IsEmpty, $"Seed {seed}:\n{string.Join("\n\n", found)}");
        original.Dispose();
    }

    /// <summary>Selects the files to damage. Files are of the same kind if their names differ only in numbers.</summary>
    private static IReadOnlyList<string> Draw(IReadOnlyList<string> files, Random random)
    {
        if (Environment.GetEnvironmentVariable(DamagesVariable) is { Length: > 0 })
        {
            return files;
        }

        var shuffled = files.ToArray();
        random.Shuffle(shuffled);
        return [.. shuffled.GroupBy(file => string.Concat(file.Where(letter => !char.IsAsciiDigit(letter))))
            .SelectMany(kind => kind.Take(FilesOfAKindDefault))];
    }

    private static FileDamage[] Draw(IReadOnlyList<FileDamage> damages, Random random)
    {
        var count = Environment.GetEnvironmentVariable(DamagesVariable) == "all"
            ? damages.Count
            : TestSetting.Number(DamagesVariable) ?? 1;
        var shuffled = damages.ToArray();
        random.Shuffle(shuffled);
        return shuffled[..Math.Min(count, shuffled.Length)];
    }

    /// <summary>Writes only a few keys, so that all data are in the log and none were flushed.</summary>
    private static async Task SmallLoad(Connection calls)
    {
        await calls.Grant(new LeaseGrantRequest { ID = 1, TTL = LoadWriter.LongTtlSeconds });
        for (var key = 0; key < 20; key++)
        {
            await calls.Put(new PutRequest { Key = Bytes.Of($"k{key % 7}"), Value = Bytes.Of($"v{key}"), Lease = key % 2 });
        }

        await calls.Delete(new DeleteRangeRequest { Key = Bytes.Of("k3") });
    }

    /// <summary>
    /// Writes enough data for two log segments and several tables, with history, leases and a compaction. The compaction is late, because
    /// the remaining history is read and compared several times for each damaged file.
    /// </summary>
    private static async Task LargeLoad(Connection calls)
    {
        const int Writers = 8;
        var ledger = new Ledger();
        var done = ledger.Reached(1500);
        var plan = RoundPlan.OfLargeValues;
        var writers = Enumerable.Range(0, Writers).Select(number =>
            new LoadWriter(calls, ledger, plan, number, new Random(number), leases: []).Run()).ToArray();
        await ledger.Reached(1300);
        await calls.Compact(new CompactionRequest { Revision = 1000, Physical = true });
        await done;
        ledger.Kill();
        await Task.WhenAll(writers);
    }
}
