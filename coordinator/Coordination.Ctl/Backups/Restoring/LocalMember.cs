using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Backups.Restoring;

/// <summary>A member that <c>backup start</c> runs as a child process. Disposing it ends the process. Not thread-safe.</summary>
internal sealed class LocalMember(string name, string folder, int clientPort, int peerPort) : IDisposable
{
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(100);

    private Process? _process;

    public string Name => name;

    public string DataDirectory { get; } = Path.GetFullPath(Path.Combine(folder, name));

    public string ClientUrl => $"http://127.0.0.1:{clientPort}";

    public string PeerUrl => $"http://127.0.0.1:{peerPort}";

    private string Log => $"{DataDirectory}.log";

    /// <summary>Returns the path of the server program.</summary>
    /// <exception cref="CommandException">The program does not exist.</exception>
    public static string FindProgram(string given)
    {
        var name = OperatingSystem.IsWindows() ? "coordinator.exe" : "coordinator";
        string[] folders = [AppContext.BaseDirectory, .. (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)];
        var paths = given.Length > 0 ? [given] : folders.Where(Path.IsPathRooted).Select(folder => Path.Combine(folder, name));
        return Path.GetFullPath(paths.FirstOrDefault(File.Exists)
            ?? throw CommandException.BadArguments("the server program was not found; give its path with --server"));
    }

    /// <summary>Returns a member for each pair of ports.</summary>
    /// <exception cref="CommandException">A port is invalid or in use.</exception>
    public static List<LocalMember> Plan(string folder, string clientPorts, string peerPorts)
    {
        int[] clients = [.. clientPorts.Split(',').Select(ReadFreePort)];
        int[] peers = [.. peerPorts.Split(',').Select(ReadFreePort)];
        return clients.Length == peers.Length && clients.Union(peers).Count() == 2 * clients.Length
            ? [.. clients.Select((port, index) => new LocalMember($"n{index + 1}", folder, port, peers[index]))]
            : throw CommandException.BadArguments("--client-ports and --peer-ports need the same number of ports, all different");
    }

    /// <exception cref="CommandException">The program cannot be started.</exception>
    public void Start(string program)
    {
        var start = new ProcessStartInfo(
            program,
            [
                $"--name={name}", $"--data-dir={DataDirectory}", $"--log-outputs={Log}",
                $"--listen-client-urls={ClientUrl}", $"--advertise-client-urls={ClientUrl}",
                $"--listen-peer-urls={PeerUrl}", $"--initial-advertise-peer-urls={PeerUrl}",
            ]);

        // These can be the settings of a real member on this machine, such as the folder of its log.
        foreach (var variable in start.Environment.Keys.Where(static key => key.StartsWith("ETCD_", StringComparison.Ordinal)).ToArray())
        {
            start.Environment.Remove(variable);
        }

        try
        {
            _process = Process.Start(start);
        }
        catch (Win32Exception failure)
        {
            throw new CommandException(ExitCode.Error, $"{failure.Message.TrimEnd('.')}. Check --server.");
        }
    }

    /// <summary>Waits until this member serves linearizable reads.</summary>
    /// <exception cref="CommandException">A member of the cluster has ended.</exception>
    public async Task WaitUntilReadyAsync(IEnumerable<LocalMember> cluster, CancellationToken cancellationToken)
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = Timeout.InfiniteTimeSpan };
        while (!await IsReadyAsync(client, cancellationToken))
        {
            if (cluster.FirstOrDefault(static member => member._process!.HasExited) is { } ended)
            {
                throw new CommandException(ExitCode.Error, $"Member {ended.Name} did not start. Its log is {ended.Log}.");
            }

            await Task.Delay(ProbeInterval, cancellationToken);
        }
    }

    public Task WaitForExitAsync(CancellationToken cancellationToken) => _process!.WaitForExitAsync(cancellationToken);

    /// <summary>Kills the process. Its log has all acknowledged writes.</summary>
    public void Dispose()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
    }

    private static int ReadFreePort(string text)
    {
        if (!ushort.TryParse(text, CultureInfo.InvariantCulture, out var port) || port == 0)
        {
            throw CommandException.BadArguments($"'{text}' is not a port; check --client-ports and --peer-ports");
        }

        try
        {
            using var listener = new TcpListener(IPAddress.Loopback, port);
            listener.Start();
            return port;
        }
        catch (SocketException)
        {
            throw CommandException.BadArguments($"port {port} is not free; choose others with --client-ports and --peer-ports");
        }
    }

    private async Task<bool> IsReadyAsync(HttpClient client, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(TimeSpan.FromSeconds(5));
        try
        {
            using var response = await client.GetAsync(new Uri($"{ClientUrl}/readyz"), limit.Token);
            return response.IsSuccessStatusCode;
        }
        catch (Exception failure) when (
            failure is HttpRequestException or SocketException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
