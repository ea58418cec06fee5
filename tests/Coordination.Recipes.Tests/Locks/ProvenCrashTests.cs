using System.Runtime.Versioning;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

/// <summary>A restarted process ends the sessions of its predecessor, and never those of a process that may still run.</summary>
[Trait("Tier", "System")]
[SupportedOSPlatform("linux")]
public sealed class ProvenCrashTests(SharedServers servers) : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    private string Sessions => Path.Combine(_folder.FullName, "sessions");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory, EveryServer]
    public async Task The_lock_is_free_after_a_crash_but_not_while_its_holder_is_frozen_or_its_file_is_copied(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        using var holder = await LockHolderProgram.Start(servers[kind].Url, client.Root.Prefix, Sessions);
        var copy = Path.Combine(_folder.FullName, "copy");
        await ProgramRun.Expect("cp", ["-a", Sessions, copy], TimeSpan.FromMinutes(1), Cancelled);
        holder.Send(Signal.Stop);

        Assert.Equal(0, await CrashRecovery.RevokeAbandonedAsync(client.Leases, Sessions, Cancelled));
        Assert.Equal(0, await CrashRecovery.RevokeAbandonedAsync(client.Leases, copy, Cancelled));
        Assert.Null(await client.Locks.TryAcquireAsync("report", cancellationToken: Cancelled));
        var held = (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("locks/report/"), cancellationToken: Cancelled)).KeyValues[0];
        await holder.Kill();

        await using (var successor = Connect(kind, client.Root.Prefix, Sessions))
        {
            await using var handle = await successor.Locks.TryAcquireAsync("report", TimeSpan.FromSeconds(60), null, Cancelled);
            Assert.NotNull(handle);
        }

        Assert.Empty(Directory.GetFiles(copy));
        if (kind != ServerKind.Etcd)
        {
            Assert.Equal("crashed: its process ended", await client.Leases.FindAbnormalEndAsync(held.Key, held.CreateRevision, Cancelled));
        }
    }

    [Fact]
    public async Task A_disposed_client_keeps_its_leases_while_its_process_runs()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        await using (var disposed = Connect(ServerKind.Coordinator, client.Root.Prefix, Sessions))
        {
            await disposed.Locks.AcquireAsync("report", new LockOptions { TimeToLive = TimeSpan.FromMinutes(10) }, Cancelled);
        }

        GC.Collect();
        GC.WaitForPendingFinalizers();

        Assert.Equal(0, await CrashRecovery.RevokeAbandonedAsync(client.Leases, Sessions, Cancelled));
        Assert.Null(await client.Locks.TryAcquireAsync("report", cancellationToken: Cancelled));
    }

    [Fact]
    public async Task A_file_stays_small_and_is_deleted_by_an_orderly_stop()
    {
        await using (var client = Connect(ServerKind.Coordinator, "orderly/", Sessions))
        {
            foreach (var _ in Enumerable.Range(0, 10))
            {
                await (await client.Leases.OpenSessionAsync(TimeSpan.FromMinutes(1), Cancelled)).DisposeAsync();
            }

            Assert.InRange(new FileInfo(Directory.GetFiles(Sessions).Single()).Length, 1, 100);
        }

        Assert.Empty(Directory.GetFiles(Sessions));
    }

    [Fact]
    public async Task A_directory_that_cannot_be_used_does_not_prevent_sessions()
    {
        await File.WriteAllTextAsync(Sessions, "", Cancelled);
        await using var client = Connect(ServerKind.Coordinator, "unusable/", Sessions);

        await using var handle = await client.Locks.AcquireAsync("report", cancellationToken: Cancelled);

        Assert.False(handle.IsLost);
    }

    private CoordinationClient Connect(ServerKind kind, Key prefix, string directory) =>
        servers[kind].ConnectWith(new CoordinationClientOptions { Namespace = prefix, SessionDirectory = directory });
}
