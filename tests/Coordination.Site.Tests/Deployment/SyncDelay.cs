namespace Coordination.Site.Tests.Deployment;

/// <summary>Delays the system calls that use the disk of a member, with strace. Disposal also releases the calls that wait.</summary>
internal sealed class SyncDelay(DirectoryInfo folder) : IAsyncDisposable
{
    public const string Syncs = "fsync,fdatasync";

    /// <summary>A network file system also blocks the query of its free space.</summary>
    public const string NetworkDiskCalls = $"{Syncs},statfs";

    private readonly Service _strace = new($"strace-{Guid.NewGuid():n}", folder);

    public async Task Start(IEnumerable<Machine> machines, TimeSpan delay, string calls = Syncs)
    {
        string[] processes = [.. machines.Select(static machine => $"--attach={machine.Process.FindId()}")];
        _strace.Start(
            new ServerCommand(await DebianPackage.Require("strace", "strace", TestContext.Current.CancellationToken)),
            [
                "--follow-forks", $"--trace={calls}", "--signal=none",
                $"--inject={calls}:delay_enter={(long)delay.TotalMicroseconds}", .. processes,
            ]);
        await Wait.While(() => _strace.Log.Split(" attached").Length > processes.Length ? null : $"strace does not attach: {_strace.Log}");
    }

    public ValueTask DisposeAsync() => _strace.DisposeAsync();
}
