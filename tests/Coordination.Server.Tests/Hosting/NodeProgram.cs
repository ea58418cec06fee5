using System.Diagnostics;
using System.Text;
using Coordination.Processes;

namespace Coordination.Server.Tests.Hosting;

/// <summary>The program <c>coordinator</c> as a process: its output as it comes, signals, its exit code. Killed by disposal.</summary>
internal sealed class NodeProgram : IAsyncDisposable
{
    private const string ReadyText = "ready to serve client requests";

    /// <summary>Far longer than anything here takes; a process that is silent for so long hangs.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private readonly StringBuilder _errors = new();
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private NodeProgram(string executable, string[] arguments, IReadOnlyDictionary<string, string> environment)
    {
        var start = new ProcessStartInfo(executable, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var variable in start.Environment.Keys.Where(name => name.StartsWith("ETCD_", StringComparison.Ordinal)).ToArray())
        {
            start.Environment.Remove(variable);
        }

        foreach ((var name, var value) in environment)
        {
            start.Environment[name] = value;
        }

        _process = new Process { StartInfo = start, EnableRaisingEvents = true };
        _process.OutputDataReceived += (_, line) => Keep(_output, line.Data);
        _process.ErrorDataReceived += (_, line) => Keep(_errors, line.Data);
        _process.Exited += (_, _) => _ready.TrySetCanceled();
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public string Output => Read(_output);

    public string Errors => Read(_errors);

    /// <summary>Completes when the program says that it serves; cancelled when it ends instead.</summary>
    public Task Ready => _ready.Task.WaitAsync(Patience, TestContext.Current.CancellationToken);

    /// <summary>Starts the program that all tests run, which can be a native one.</summary>
    public static NodeProgram Start(params string[] arguments) =>
        new(CoordinatorExecutable.Find(), arguments, new Dictionary<string, string>());

    /// <summary>Starts the program for .NET without arguments and with these environment variables.</summary>
    public static NodeProgram StartWith(IReadOnlyDictionary<string, string> environment) =>
        new(Path.Combine(AppContext.BaseDirectory, "coordinator"), [], environment);

    /// <summary>Starts a node in a folder, on ports that the system chooses.</summary>
    public static NodeProgram StartNode(string folder, params string[] arguments) =>
        StartNode(folder, new Dictionary<string, string>(), arguments);

    /// <summary>Starts a node in a folder with these environment variables, on ports that the system chooses.</summary>
    public static NodeProgram StartNode(string folder, IReadOnlyDictionary<string, string> environment, params string[] arguments) => new(
        CoordinatorExecutable.Find(),
        [
            $"--data-dir={folder}", "--listen-client-urls=http://127.0.0.1:0", "--advertise-client-urls=http://127.0.0.1:0",
            "--listen-peer-urls=http://127.0.0.1:0", .. arguments,
        ],
        environment);

    /// <summary>Starts a node as a script does that runs it in the background: with an ignored SIGINT.</summary>
    public static NodeProgram StartInBackground(string folder) => new(
        "/bin/sh",
        [
            "-c", "trap '' INT; exec \"$@\"", "sh", CoordinatorExecutable.Find(), $"--data-dir={folder}",
            "--listen-client-urls=http://127.0.0.1:0", "--advertise-client-urls=http://127.0.0.1:0",
            "--listen-peer-urls=http://127.0.0.1:0",
        ],
        new Dictionary<string, string>());

    /// <summary>Where it serves clients, as its log says.</summary>
    public Uri ClientUrl()
    {
        var line = Errors.Split('\n').Single(text => text.Contains(ReadyText, StringComparison.Ordinal));
        return new Uri(System.Text.Json.JsonElement.Parse(line).GetProperty("Urls").GetString()!);
    }

    public void Interrupt() => Signal("INT");

    public void Terminate() => Signal("TERM");

    public void HangUp() => Signal("HUP");

    /// <summary>Waits for the end and returns the exit code, when all output has been read.</summary>
    public async Task<int> ExitAsync()
    {
        await _process.WaitForExitAsync(TestContext.Current.CancellationToken).WaitAsync(Patience, TestContext.Current.CancellationToken);
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
            await _process.WaitForExitAsync();
        }

        _process.Dispose();
    }

    private static string Read(StringBuilder text)
    {
        lock (text)
        {
            return text.ToString();
        }
    }

    private void Keep(StringBuilder text, string? line)
    {
        if (line is null)
        {
            return;
        }

        lock (text)
        {
            text.Append(line).Append('\n');
        }

        if (line.Contains(ReadyText, StringComparison.Ordinal))
        {
            _ready.TrySetResult();
        }
    }

    private void Signal(string name)
    {
        using var kill = Process.Start("kill", ["-s", name, $"{_process.Id}"]);
        kill.WaitForExit();
        Assert.Equal(0, kill.ExitCode);
    }
}
