using System.Text.RegularExpressions;

namespace Coordination.Tool.Tests;

/// <summary>Dev mode as a process on free ports. Its working directory is also its folder for temporary files.</summary>
internal sealed class DevProgram : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("dev-mode-");

    public DevProgram(params string[] flags)
    {
        var command = new ServerCommand(BuiltProgram.Find("Coordination.Tool", "Coordination.Tool"))
        {
            Variables = { ["TMPDIR"] = _folder.FullName, ["DOTNET_EnableDiagnostics"] = "0", ["ETCD_DATA_DIR"] = "production" },
        };
        Process = ServerProcess.Start(
            command, _folder,
            [
                "--dev",
                "--listen-client-urls=http://127.0.0.1:0", "--proxy-listen=http://127.0.0.1:0", "--dns-listen=127.0.0.1:0", .. flags,
            ]);
    }

    public ServerProcess Process { get; }

    public IEnumerable<string> Files => _folder.GetFileSystemInfos().Select(static entry => entry.Name);

    /// <summary>Waits for output that matches a pattern, and returns its first group.</summary>
    public async Task<string> ReadAsync(string pattern)
    {
        await Eventually.Holds(() => Regex.IsMatch(Process.Output, pattern), describe: () => Process.Output);
        return Regex.Match(Process.Output, pattern).Groups[1].Value;
    }

    /// <summary>Presses Ctrl+C, and returns the exit code once the child processes have closed the output too.</summary>
    public Task<int> InterruptAsync()
    {
        Signal.Send(Process.FindId()!.Value, Signal.Interrupt);
        return Process.Exit(TestContext.Current.CancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await Process.DisposeAsync();
        _folder.Delete(recursive: true);
    }
}
