using System.Collections.Concurrent;
using System.Diagnostics;

namespace OrleansCluster;

/// <summary>Another process of this program. It stops when its input is closed, so it also ends with a show that is killed.</summary>
internal sealed class ChildProcess : IDisposable
{
    private const string Ready = "ready";

    private readonly Process _process;
    private readonly ConcurrentQueue<string?> _log = [];
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ChildProcess(string role, int number, Dictionary<string, string?> variables, string folder)
    {
        Name = $"{role} {number}";
        var program = Path.Combine(AppContext.BaseDirectory, OperatingSystem.IsWindows() ? "OrleansCluster.exe" : "OrleansCluster");
        var start = new ProcessStartInfo(program, [$"--{role}={number}", "--child=true"])
        {
            WorkingDirectory = folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        _process = Process.Start(start)!;
        _process.OutputDataReceived += Receive;
        _process.ErrorDataReceived += Receive;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public string Name { get; }

    public string Log => string.Join('\n', _log);

    /// <summary>Runs in the child.</summary>
    public static void FollowParent(IHostApplicationLifetime application)
    {
        application.ApplicationStarted.Register(() => Console.WriteLine(Ready));
        new Thread(() =>
        {
            Console.In.ReadToEnd();
            application.StopApplication();
        })
        { IsBackground = true }.Start();
    }

    public async Task WaitUntilReadyAsync(CancellationToken token)
    {
        await await Task.WhenAny(_ready.Task, _process.WaitForExitAsync(token));
        if (!_ready.Task.IsCompleted)
        {
            throw new InvalidOperationException($"The process of {Name} did not start.");
        }
    }

    public async Task StopAsync(CancellationToken token)
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync(token);
        if (_process.ExitCode != 0)
        {
            throw new InvalidOperationException($"The process of {Name} ended with code {_process.ExitCode}.");
        }
    }

    public void Kill()
    {
        _process.Kill();
        _process.WaitForExit();
    }

    public void Dispose()
    {
        Kill();
        _process.Dispose();
    }

    private void Receive(object sender, DataReceivedEventArgs line)
    {
        _log.Enqueue(line.Data);
        if (line.Data == Ready)
        {
            _ready.TrySetResult();
        }
    }
}
