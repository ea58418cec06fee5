using System.Diagnostics;
using System.Globalization;

namespace Coordination.Recipes.Tests.Locks.Torture;

/// <summary>A line of a worker's output.</summary>
/// <param name="Worker">The worker.</param>
/// <param name="What">The kind of event; see <see cref="LockWorkload"/>.</param>
/// <param name="Token">The fencing token.</param>
internal sealed record WorkerLine(int Worker, char What, long Token);

/// <summary>A process that acquires the lock repeatedly. Used by one test run.</summary>
internal sealed class LockWorker : IAsyncDisposable
{
    private readonly Process _process;

    private LockWorker(int number, Process process)
    {
        Number = number;
        ProcessId = process.Id;
        _process = process;
    }

    public int Number { get; }

    public int ProcessId { get; }

    public static LockWorker Start(int number, string[] command, IReadOnlyList<string> endpoints, ChannelWriter<WorkerLine> lines)
    {
        var start = new ProcessStartInfo(command[0], [.. command[1..], number.ToString(CultureInfo.InvariantCulture), .. endpoints])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        var process = new Process { StartInfo = start };
        process.OutputDataReceived += (_, line) =>
        {
            if (line.Data is [var what, ' ', .. var token])
            {
                lines.TryWrite(new WorkerLine(number, what, long.Parse(token, CultureInfo.InvariantCulture)));
            }
        };
        process.Start();
        process.BeginOutputReadLine();
        return new LockWorker(number, process);
    }

    public void Pause() => Signal.Send(_process.Id, Signal.Stop);

    public void Resume() => Signal.Send(_process.Id, Signal.Continue);

    /// <summary>Kills the process, and waits until its output is read completely.</summary>
    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
