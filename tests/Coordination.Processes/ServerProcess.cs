using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;

namespace Coordination.Processes;

/// <summary>
/// A running server process, killed by disposal. On Linux, its life is limited from outside, too, so that a killed test run leaves no
/// server behind for long.
/// </summary>
public sealed class ServerProcess : IAsyncDisposable
{
    private const int OutputLinesMax = 200;

    private static readonly string? Limiter = OperatingSystem.IsLinux() ? DebianPackage.FindOnPath("timeout") : null;

    private readonly Process _process;
    private readonly ConcurrentQueue<string> _output = new();
    private readonly CancellationTokenSource _ended = new();
    private int _id;

    private ServerProcess(Process process)
    {
        _process = process;
        Ended = _ended.Token;
    }

    /// <summary>
    /// Gets or sets the time after which new processes are killed. The default is longer than a test program may run. The tests of a
    /// program share servers, and those that wait through outages would hang without them.
    /// </summary>
    public static TimeSpan LifeMax { get; set; } = TimeSpan.FromMinutes(25);

    /// <summary>Gets a token that is cancelled when the process has ended.</summary>
    public CancellationToken Ended { get; }

    /// <summary>The last lines the server wrote.</summary>
    public string Output => string.Join('\n', _output);

    /// <summary>Starts a member of a cluster.</summary>
    /// <param name="command">The server.</param>
    /// <param name="ports">The ports that it listens on and advertises.</param>
    /// <param name="folder">The folder that contains the data directory.</param>
    /// <param name="flags">More flags. They replace others, such as the --initial-cluster with only this member.</param>
    /// <param name="name">The name of the member.</param>
    public static ServerProcess Start(
        ServerCommand command, LoopbackPorts ports, DirectoryInfo folder, IEnumerable<string> flags, string name = "default") => Start(
        command,
        folder,
        [
            $"--name={name}",
            $"--data-dir={Path.Combine(folder.FullName, "data")}",
            $"--listen-client-urls={Text(ports.ClientUrl)}",
            $"--advertise-client-urls={Text(ports.ClientUrl)}",
            $"--listen-peer-urls={Text(ports.PeerUrl)}",
            $"--initial-advertise-peer-urls={Text(ports.PeerUrl)}",
            $"--initial-cluster={name}={Text(ports.PeerUrl)}",
            .. flags,
        ]);

    /// <summary>Starts a server in a folder with exactly these arguments.</summary>
    public static ServerProcess Start(ServerCommand command, DirectoryInfo folder, IEnumerable<string> arguments)
    {
        if (command.Runner.Count > 0)
        {
            SystemTier.Demand(command.Runner[0]);
        }

        string[] limit = Limiter is null ? [] : [Limiter, "--signal=KILL", $"{(int)LifeMax.TotalSeconds}"];
        string[] words = [.. limit, .. command.Runner, command.Executable, .. arguments];
        var start = new ProcessStartInfo(words[0], words[1..])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = folder.FullName,
        };

        // etcd's lowest. With the default, each password that is set or checked takes a twentieth of a second of processor time.
        start.Environment["ETCD_BCRYPT_COST"] = "4";
        foreach (var (name, value) in command.Variables)
        {
            start.Environment[name] = value;
        }

        var process = new Process { StartInfo = start, EnableRaisingEvents = true };
        var server = new ServerProcess(process);
        process.OutputDataReceived += server.Keep;
        process.ErrorDataReceived += server.Keep;
        process.Exited += (_, _) => server._ended.Cancel();
        process.Start();
        server._id = process.Id;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return server;
    }

    /// <summary>Returns the process id of the server, or null if it does not run.</summary>
    public int? FindId()
    {
        if (_ended.IsCancellationRequested)
        {
            return null;
        }

        try
        {
            // The server is the child of the process that limits its life.
            return Limiter is null ? _id
                : int.TryParse(File.ReadAllText($"/proc/{_id}/task/{_id}/children"), CultureInfo.InvariantCulture, out var id) ? id
                : null;
        }
        catch (IOException)
        {
            // That process has just ended.
            return null;
        }
    }

    /// <summary>SIGKILL to the server itself, which ends it where it stands.</summary>
    public void Kill()
    {
        if (FindId() is { } id)
        {
            try
            {
                using var process = Process.GetProcessById(id);
                process.Kill();
            }
            catch (ArgumentException)
            {
                // The server has just ended by itself.
            }
        }
        else
        {
            // Too early: what limits the server's life has not started it yet.
            _process.Kill(entireProcessTree: true);
        }
    }

    /// <summary>Waits until the process has ended and all it wrote has been read; its exit code.</summary>
    public async Task<int> Exit(CancellationToken cancellationToken)
    {
        await _process.WaitForExitAsync(cancellationToken);
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        // This reads all processes of the machine, which is only necessary while there may be children.
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
        }

        await _process.WaitForExitAsync();
        _process.Dispose();
        _ended.Dispose();
    }

    private static string Text(Uri url) => url.GetLeftPart(UriPartial.Authority);

    private void Keep(object sender, DataReceivedEventArgs line)
    {
        if (line.Data is null)
        {
            return;
        }

        _output.Enqueue(line.Data);
        while (_output.Count > OutputLinesMax)
        {
            _output.TryDequeue(out _);
        }
    }
}
