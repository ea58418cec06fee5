namespace Coordination.Site.Tests.Deployment;

/// <summary>Delays each <c>fsync</c> and <c>fdatasync</c> of a member with strace. Disposal also releases the calls that wait.</summary>
internal sealed class SyncDelay(DirectoryInfo folder) : IAsyncDisposable
{
    private readonly Service _strace = new($"strace-{Guid.NewGuid():n}", folder);

    public async Task Start(IEnumerable<Machine> machines, TimeSpan delay)
    {
        string[] processes = [.. machines.Select(static machine => $"--attach={machine.Process.FindId()}")];
        _strace.Start(
            new ServerCommand(await DebianPackage.Require("strace", "strace", TestContext.Current.CancellationToken)),
            [
                "--follow-forks", "--trace=fsync,fdatasync", "--signal=none",
                $"--inject=fsync,fdatasync:delay_enter={(long)delay.TotalMicroseconds}", .. processes,
            ]);
        await Wait.While(() => _strace.Log.Split(" attached").Length > processes.Length ? null : $"strace does not attach: {_strace.Log}");
    }

    public ValueTask DisposeAsync() => _strace.DisposeAsync();
}
