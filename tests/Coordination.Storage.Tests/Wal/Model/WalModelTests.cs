using Coordination.Simulation;
using Coordination.Simulation.Files;
using Coordination.Storage.Wal;

namespace Coordination.Storage.Tests.Wal.Model;

/// <summary>Compares random histories with the model. Every failure contains its seed, whose history never changes.</summary>
[Trait("Tier", "System")]
public sealed class WalModelTests
{
    [Fact]
    public void Written_data_are_recovered_after_a_clean_restart()
    {
        ForSeeds(1000, (random, workload, fixture) =>
        {
            for (var round = 0; round < 4; round++)
            {
                Run(random, workload, fixture.Log);
                workload.WriteBatch(fixture.Log);
                var recovery = fixture.Reopen();
                Assert.Null(recovery.Cut);
                Assert.Equal(workload.Possible[^1], WalFixture.Describe(recovery));
                workload.Restart(recovery);
            }
        });
    }

    [Fact]
    public void Crash_loses_only_unsynced_data_and_leaves_complete_batches()
    {
        ForSeeds(2000, (random, workload, fixture) =>
        {
            for (var round = 0; round < 4; round++)
            {
                Run(random, workload, fixture.Log);
                fixture.Disk.Crash(random);
                CheckAndGoOn(workload, fixture);
            }
        });
    }

    [Fact]
    public void Killed_process_loses_no_written_data_and_makes_them_durable_at_restart()
    {
        ForSeeds(1000, (random, workload, fixture) =>
        {
            Run(random, workload, fixture.Log);
            workload.WriteBatch(fixture.Log);
            var written = workload.Possible[^1];
            fixture.Disk.KillProcess();
            Assert.Equal(written, WalFixture.Describe(fixture.Open()));

            // Recovered data must survive an immediate power failure.
            Assert.Equal(written, WalFixture.Describe(fixture.CrashLosingAll()));
        });
    }

    [Fact]
    public void Crash_during_any_operation_keeps_synced_data()
    {
        ForSeeds(3000, (random, workload, fixture) =>
        {
            for (var round = 0; round < 4; round++)
            {
                fixture.Disk.Faults.FailNth(random.Next(1, 40));
                RunUntilFailure(random, workload, fixture.Log);
                CrashOrKill(random, fixture.Disk);
                fixture.Disk.Faults.Clear();
                if (random.NextBool())
                {
                    // Interrupt recovery as well. The next one must still work.
                    fixture.Disk.Faults.FailNth(random.Next(1, 30));
                    TryOpen(fixture);
                    fixture.Disk.Faults.Clear();
                    CrashOrKill(random, fixture.Disk);
                }

                CheckAndGoOn(workload, fixture);
            }
        });
    }

    [Fact]
    public void Full_disk_stops_the_log_and_keeps_synced_data()
    {
        ForSeeds(1000, (random, workload, fixture) =>
        {
            fixture.Disk.Faults.CapacityBytes = fixture.Disk.UsedBytes + random.Next(40_000);
            RunUntilFailure(random, workload, fixture.Log);
            CrashOrKill(random, fixture.Disk);
            fixture.Disk.Faults.CapacityBytes = long.MaxValue;
            CheckAndGoOn(workload, fixture);
            Run(random, workload, fixture.Log);
        });
    }

    private static void Run(SimulationRandom random, WalWorkload workload, WriteAheadLog log)
    {
        var steps = random.Next(80);
        for (var i = 0; i < steps; i++)
        {
            workload.Step(log);
        }
    }

    private static void RunUntilFailure(SimulationRandom random, WalWorkload workload, WriteAheadLog log)
    {
        try
        {
            Run(random, workload, log);
        }
        catch (IOException)
        {
            Assert.Throws<InvalidOperationException>(log.WriteBatch);
            Assert.Throws<InvalidOperationException>(log.Sync);
            Assert.Throws<InvalidOperationException>(() => log.Purge());
        }
    }

    private static void TryOpen(WalFixture fixture)
    {
        try
        {
            fixture.Open();
        }
        catch (IOException failure) when (failure.Message.Contains("injected", StringComparison.Ordinal))
        {
            Assert.IsNotType<WalCorruptException>(failure);
        }
    }

    private static void CrashOrKill(SimulationRandom random, SimulatedFileSystem disk)
    {
        if (random.Chance(200))
        {
            disk.KillProcess();
        }
        else
        {
            disk.Crash(random);
        }
    }

    private static void CheckAndGoOn(WalWorkload workload, WalFixture fixture)
    {
        var recovery = fixture.Open();
        Assert.Contains(WalFixture.Describe(recovery), workload.Possible);
        workload.Restart(recovery);
    }

    private static void ForSeeds(int count, Action<SimulationRandom, WalWorkload, WalFixture> test)
    {
        for (var seed = 1; seed <= count; seed++)
        {
            var random = new SimulationRandom((ulong)seed);
            var workload = new WalWorkload(random);
            using var fixture = new WalFixture();
            fixture.Options = fixture.Options with { SegmentBytes = 4096 << random.Next(3) };
            try
            {
                workload.Restart(fixture.Open());
                test(random, workload, fixture);
            }
            catch (Exception failure)
            {
                // Catch all exceptions, because every failure must contain its seed. They are rethrown.
                throw new InvalidOperationException($"Seed {seed}: {failure.Message}\n{string.Join('\n', workload.Steps)}", failure);
            }
        }
    }
}
