using System.Net;

namespace Coordination.Orleans.Tests;

/// <summary>
/// The program of <c>Coordination.Orleans.SiloHost</c>, killed by disposal. Its ports and its folder stay the same after a restart.
/// </summary>
internal sealed class SiloProcess(params IEnumerable<string> arguments) : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("silo-");
    private readonly LoopbackPorts _ports = LoopbackPorts.Find();
    private ServerProcess? _process;

    /// <summary>Gets or sets the program of the next start.</summary>
    public string Program { get; set; } = Path.Combine(AppContext.BaseDirectory, "Coordination.Orleans.SiloHost");

    /// <summary>Gets or sets the arguments of the next start.</summary>
    public IEnumerable<string> Arguments { get; set; } = arguments;

    /// <summary>Gets the port for Orleans clients.</summary>
    public IPEndPoint Gateway => new(IPAddress.Loopback, _ports.Client);

    /// <summary>Gets the data directory of the store in the process.</summary>
    public string DataDirectory => Path.Combine(_folder.FullName, "coordination");

    /// <summary>Gets the unix socket of the store in the process.</summary>
    public string StoreSocket => Path.Combine(DataDirectory, "client.sock");

    /// <summary>Gets what the process has printed since its last start.</summary>
    public string Output => _process?.Output ?? string.Empty;

    /// <summary>Starts the process, and waits until its silo has joined the cluster.</summary>
    public async Task StartAsync()
    {
        _process = ServerProcess.Start(
            new ServerCommand(Program), _folder, ["--patient=true", .. Arguments, $"--silo={_ports.Peer}", $"--gateway={_ports.Client}"]);
        await Eventually.Holds(() => IsReady() || _process.Ended.IsCancellationRequested, () => _process.Output);
        Assert.True(IsReady(), _process.Output);

        bool IsReady() => _process.Output.Split('\n').Contains("ready");
    }

    /// <summary>Sends SIGKILL, and waits until the process has ended.</summary>
    public async Task KillAsync()
    {
        _process!.Kill();
        await _process.Exit(Stores.Token);
        await _process.DisposeAsync();
        _process = null;
    }

    /// <summary>Sends SIGTERM, and waits until the process has ended without an error.</summary>
    public async Task StopAsync()
    {
        Signal.Send(_process!.FindId()!.Value, Signal.Terminate);
        var code = await _process.Exit(Stores.Token);
        Assert.True(code == 0, $"exit code {code}: {_process.Output}");
        TestContext.Current.TestOutputHelper?.WriteLine(_process.Output);
        await _process.DisposeAsync();
        _process = null;
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is { } process)
        {
            await process.DisposeAsync();
        }

        _folder.Delete(recursive: true);
    }
}
