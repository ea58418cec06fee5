namespace Coordination.Site.Tests.Deployment;

/// <summary>A program of the site that runs until it is stopped. The output of all its starts is in NAME.log.</summary>
internal sealed class Service(string name, DirectoryInfo folder) : IAsyncDisposable
{
    private ServerProcess? _process;

    /// <summary>Gets a value that indicates whether the program has ended without being stopped.</summary>
    public bool HasCrashed => _process is { Ended.IsCancellationRequested: true };

    public string Log => File.Exists(LogFile) ? File.ReadAllText(LogFile) : "";

    private string LogFile => Path.Combine(folder.FullName, $"{name}.log");

    public void Start(ServerCommand command, IEnumerable<string> arguments)
    {
        Assert.Null(_process);
        string[] logged = ["sh", "-c", "exec \"$@\" >> \"$0\" 2>&1", LogFile];
        _process = ServerProcess.Start(command with { Runner = [.. logged, .. command.Runner] }, folder, arguments);
    }

    /// <summary>Returns the process id; null if the program does not run.</summary>
    public int? FindId() => _process?.FindId();

    public void Send(int signal) => Signal.Send(FindId() ?? throw new InvalidOperationException($"{name} has ended."), signal);

    /// <summary>Sends SIGTERM, and waits for a clean end.</summary>
    public async Task Stop()
    {
        Send(Signal.Terminate);
        await Wait.While(() => HasCrashed ? null : $"{name} does not stop");
        await Kill();
    }

    public async Task Kill()
    {
        if (_process is { } process)
        {
            _process = null;
            if (!process.Ended.IsCancellationRequested)
            {
                process.Kill();
            }

            await process.Exit(CancellationToken.None);
            await process.DisposeAsync();
        }
    }

    public async ValueTask DisposeAsync() => await Kill();
}
