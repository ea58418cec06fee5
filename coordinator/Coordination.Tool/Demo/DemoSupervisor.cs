using System.Diagnostics;

namespace Coordination.Tool.Demo;

/// <summary>Runs the demo: two instances as child processes, which a user can kill, and steady requests through the proxy.</summary>
internal sealed class DemoSupervisor : IAsyncDisposable
{
    private static readonly TimeSpan RequestInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Longer than the TTL, so that the console shows the failover before the instance returns.</summary>
    private static readonly TimeSpan RestartDelay = 2 * DemoInstance.TimeToLive;

    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    public DemoSupervisor(Uri store, Uri proxy) => _running = Task.WhenAll(
        KeepRunningAsync("a", store), KeepRunningAsync("b", store), SendRequestsAsync(new Uri(proxy, $"{DemoInstance.Service}/")));

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }

    private static Process Start(string id, Uri store)
    {
        var program = Environment.ProcessPath!;
        string[] assembly = Path.GetFileNameWithoutExtension(program) == "dotnet" ? [Environment.GetCommandLineArgs()[0]] : [];
        return Process.Start(
            new ProcessStartInfo(program, [.. assembly, DemoInstance.Argument, id, store.AbsoluteUri]) { RedirectStandardInput = true })!;
    }

    private static async Task StopAsync(Process instance)
    {
        instance.StandardInput.Close();
        using var limit = new CancellationTokenSource(DemoInstance.StopMax);
        await using var kill = limit.Token.Register(instance.Kill);
        await instance.WaitForExitAsync(CancellationToken.None);
    }

    private async Task KeepRunningAsync(string id, Uri store)
    {
        while (true)
        {
            using var instance = Start(id, store);
            await instance.WaitForExitAsync(_stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await StopAsync(instance);
            if (!await TryPauseAsync(RestartDelay))
            {
                return;
            }

            await Console.Out.WriteLineAsync($"demo: restarting {id}");
        }
    }

    private async Task SendRequestsAsync(Uri service)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        while (await TryPauseAsync(RequestInterval))
        {
            // The console shows failed requests.
            Task request = http.GetStringAsync(service, _stop.Token);
            await request.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Returns false if the demo stops.</summary>
    private async Task<bool> TryPauseAsync(TimeSpan time)
    {
        await Task.Delay(time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !_stop.IsCancellationRequested;
    }
}
