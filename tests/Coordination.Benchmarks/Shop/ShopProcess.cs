using Coordination.Benchmarks.Load;
using Coordination.Processes;

namespace Coordination.Benchmarks.Shop;

/// <summary>A service or a proxy of the shop. Its ports stay the same after a restart.</summary>
/// <param name="program">The path of the program.</param>
/// <param name="folder">The working directory.</param>
/// <param name="readiness">The URL that reports whether the program serves.</param>
/// <param name="arguments">The arguments of the program.</param>
internal sealed class ShopProcess(string program, DirectoryInfo folder, Uri readiness, string[] arguments) : IAsyncDisposable
{
    private ServerProcess? _process;

    public async Task StartAsync(CancellationToken cancellation)
    {
        _process = ServerProcess.Start(new ServerCommand(program), folder, arguments);
        using var http = new HttpClient();
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (!_process.Ended.IsCancellationRequested && await timer.WaitForNextTickAsync(cancellation))
        {
            try
            {
                await http.GetStringAsync(readiness, cancellation);
                return;
            }
            catch (HttpRequestException)
            {
                // The program does not serve yet.
            }
        }

        throw new LoadException($"{program} has ended: {_process.Output}");
    }

    /// <summary>Ends the process with SIGKILL or SIGTERM, and starts it again.</summary>
    public async Task RestartAsync(bool kills, CancellationToken cancellation)
    {
        if (kills)
        {
            _process!.Kill();
        }
        else
        {
            Signal.Send(_process!.FindId() ?? throw new LoadException($"{program} has ended: {_process.Output}"), Signal.Terminate);
        }

        await _process.Exit(cancellation);
        await DisposeAsync();
        await StartAsync(cancellation);
    }

    public ValueTask DisposeAsync() => Interlocked.Exchange(ref _process, null)?.DisposeAsync() ?? ValueTask.CompletedTask;
}
