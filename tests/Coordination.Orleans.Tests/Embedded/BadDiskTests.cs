using Coordination.Recipes;
using Microsoft.Extensions.Hosting;

namespace Coordination.Orleans.Tests.Embedded;

/// <summary>Silos whose data directory is full or damaged.</summary>
[Trait("Tier", "Long")]
public sealed class BadDiskTests
{
    private static CancellationToken Token => Stores.Token;

    [Fact]
    public async Task A_member_with_a_full_disk_disturbs_no_silo_and_is_replaced()
    {
        await using var disk = await MountedDisk.Small(megabytes: 256);
        await using var silos = new LocalSilos();
        Uri[] addresses = [silos.AddSeed(), silos.AddSeed(), silos.AddSeed(), silos.AddSeed()];
        var members = await Task.WhenAll(
            StartAsync(silos, 0, addresses[0]), StartAsync(silos, 1, addresses[1]), StartAsync(silos, 2, addresses[2], disk));
        await silos.WaitForVotersAsync(0, addresses[..3]);
        var withoutData = await LocalSilos.StartAsync(silos.BuildWithoutData());

        await FillAsync(disk);
        using var full = new MemberCalls(Path.Combine(disk.Folder.FullName, "client.sock"));
        await Eventually.Holds(full.IsLeftBehindAsync);

        foreach (var silo in members.Append(withoutData))
        {
            await UseLockAndWatchAsync(silo.Get<CoordinationClient>());
        }

        await StartAsync(silos, 3, addresses[3]);
        await silos.WaitForVotersAsync(0, addresses[0], addresses[1], addresses[3]);
        await UseLockAndWatchAsync(members[2].Get<CoordinationClient>());
    }

    [Fact]
    public async Task A_standby_with_a_full_disk_keeps_running_and_another_one_becomes_the_member()
    {
        await using var disk = await MountedDisk.Small(megabytes: 4);
        await using var silos = new LocalSilos();
        Uri[] addresses = [silos.AddSeed(), silos.AddSeed(), silos.AddSeed(), silos.AddSeed()];
        await Task.WhenAll(StartAsync(silos, 0, addresses[0]), StartAsync(silos, 1, addresses[1]));
        await silos.WaitForVotersAsync(0, addresses[..2]);
        await File.WriteAllBytesAsync(Path.Combine(disk.Folder.FullName, "filler"), new byte[4 << 20], Token);

        var full = await StartAsync(silos, 2, addresses[2], disk);
        await UseLockAndWatchAsync(full.Get<CoordinationClient>());
        await StartAsync(silos, 3, addresses[3]);

        await silos.WaitForVotersAsync(0, addresses[0], addresses[1], addresses[3]);
        Assert.False(full.Get<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
    }

    [Fact]
    public async Task A_replaced_member_starts_with_a_damaged_directory()
    {
        await using var silos = new LocalSilos();
        Uri[] addresses = [silos.AddSeed(), silos.AddSeed(), silos.AddSeed(), silos.AddSeed()];
        var members = await Task.WhenAll(Enumerable.Range(0, 3).Select(i => StartAsync(silos, i, addresses[i])));
        await silos.WaitForVotersAsync(0, addresses[..3]);
        await members[2].StopAsync(Token);
        await StartAsync(silos, 3, addresses[3]);
        await silos.WaitForVotersAsync(0, addresses[0], addresses[1], addresses[3]);
        foreach (var file in Directory.EnumerateFiles(Path.Combine(silos.PathOf(2), "state"), "*", SearchOption.AllDirectories))
        {
            await File.WriteAllTextAsync(file, "damaged", Token);
        }

        var returned = await StartAsync(silos, 2, addresses[2]);

        await UseLockAndWatchAsync(returned.Get<CoordinationClient>());
        Assert.False(Directory.Exists(Path.Combine(silos.PathOf(2), "state")));
    }

    private static Task<IHost> StartAsync(LocalSilos silos, int directory, Uri address, MountedDisk? disk = null) =>
        LocalSilos.StartAsync(silos.BuildMember(directory, address, store =>
            (store.DataDirectory, store.ReplaceAfter) = (disk?.Folder.FullName ?? store.DataDirectory, TimeSpan.FromSeconds(5))));

    private static Task FillAsync(MountedDisk disk)
    {
        var drive = new DriveInfo(disk.Folder.FullName);
        return disk.Resize((int)((drive.TotalSize - drive.AvailableFreeSpace) >> 20) + 2);
    }

    private static async Task UseLockAndWatchAsync(CoordinationClient client)
    {
        using var limit = new CancellationTokenSource(Stores.WaitMax);
        var key = $"{Guid.NewGuid()}";
        await using var held = await new DistributedMutex(client.Root, $"locks/{key}").AcquireAsync(limit.Token);
        var written = await client.KeyValues.PutAsync(key, "1", cancellationToken: limit.Token);
        var batches = client.Watches.WatchAsync(key, new WatchOptions { StartRevision = written.Revision }, limit.Token);
        Assert.True(await batches.AnyAsync(static batch => batch.Events.Count > 0, limit.Token));
    }
}
