using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Reflection;
using System.Text.Json;
using Xunit;

namespace Coordination.Processes.Languages;

/// <summary>
/// A process with the client of one language. It gets its <see cref="WorkerSettings"/> as an argument, and a <see cref="WorkerCommand"/> in
/// each line of its input. It runs the commands concurrently, and prints <c>[ID, RESULT]</c> for each. When its input ends, it closes the
/// client and exits.
/// </summary>
public sealed class Worker : IAsyncDisposable
{
    /// <summary>The first argument with which the test program must run the commands for .NET.</summary>
    public const string DotNetArgument = "contract-worker";

    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    private static readonly TimeSpan ResponseMax = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<string, TaskCompletionSource<string>> _results = [];
    private readonly Process _process;
    private readonly Task _reading;
    private int _commands;

    public Worker(Language language, WorkerSettings settings)
    {
        string[] words = language switch
        {
            Language.DotNet => [Path.ChangeExtension(Assembly.GetEntryAssembly()!.Location, null), DotNetArgument],
            Language.Node => ["node", Path.Combine(ClientPackages.Folder, "worker.mjs")],
            _ => [ClientPackages.Python, Path.Combine(ClientPackages.Folder, "worker.py")],
        };
        Language = language;
        _process = Process.Start(new ProcessStartInfo(words[0], [.. words[1..], JsonSerializer.Serialize(settings, Json)])
        {
            Environment = { ["COORDINATION_SESSION_DIRECTORY"] = settings.SessionDirectory },
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        _reading = ReadAsync();
    }

    public Language Language { get; }

    /// <summary>Sends a command, and returns its id and its future result. The default limit is two minutes.</summary>
    public (string Id, Task<string> Result) Begin(string operation, string name, string value = "", TimeSpan? limit = null)
    {
        var id = $"{Interlocked.Increment(ref _commands)}";
        var result = _results[id] = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_results)
        {
            _process.StandardInput.WriteLine(JsonSerializer.Serialize(new WorkerCommand(id, operation, name, value), Json));
        }

        return (id, result.Task.WaitAsync(limit ?? ResponseMax, TestContext.Current.CancellationToken));
    }

    public Task<string> RunAsync(string operation, string name, string value = "") => Begin(operation, name, value).Result;

    /// <summary>Runs a command that must succeed without a result.</summary>
    public async Task DoAsync(string operation, string name)
    {
        if (await RunAsync(operation, name) is not "" and var failure)
        {
            throw new InvalidOperationException($"The {Language} worker failed to run '{operation}': {failure}");
        }
    }

    /// <summary>Acquires a lock or a leadership, and returns the id of the command and the fencing token.</summary>
    public async Task<(string Id, long Token)> HoldAsync(string name, string operation = "lock", string value = "")
    {
        var (id, result) = Begin(operation, name, value);
        return (id, long.Parse(await result, CultureInfo.InvariantCulture));
    }

    /// <summary>Returns the milliseconds for which a lock lasts without a renewal; 0 if it is lost.</summary>
    public async Task<int> GetRemainingAsync(string id) => int.Parse(await RunAsync("remaining", id), CultureInfo.InvariantCulture);

    public int CountThreads() => Directory.GetDirectories($"/proc/{_process.Id}/task").Length;

    /// <summary>Returns the number of its TCP connections over IPv4.</summary>
    public int CountConnections() => File.ReadLines("/proc/net/tcp")
        .Select(static line => $"socket:[{line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[9]}]")
        .Intersect(new DirectoryInfo($"/proc/{_process.Id}/fd").EnumerateFileSystemInfos().Select(static file => file.LinkTarget)).Count();

    public void Send(int signal) => Signal.Send(_process.Id, signal);

    /// <summary>Ends the input, and expects the process to exit by itself.</summary>
    public async Task CloseAsync()
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync().WaitAsync(ResponseMax);
        if (_process.ExitCode != 0)
        {
            throw new InvalidOperationException($"The {Language} worker has exited with {_process.ExitCode}.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _reading;
        _process.Dispose();
    }

    public override string ToString() => $"{Language}";

    private async Task ReadAsync()
    {
        var errors = _process.StandardError.ReadToEndAsync();
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            var response = JsonSerializer.Deserialize<string[]>(line)!;
            _results[response[0]].SetResult(response[1]);
        }

        var ended = $"The {Language} worker has exited: {await errors}";
        _results.Values.ToList().ForEach(result => result.TrySetResult(ended));
    }
}
