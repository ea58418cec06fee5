using System.Diagnostics;
using System.Text;
using System.Threading.Channels;

namespace Coordination.Ctl.Tests.Backups;

/// <summary>A program that runs during a test. Disposing it kills it with its children.</summary>
internal sealed class RunningProgram : IAsyncDisposable
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(90);

    private readonly Process _process;
    private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();
    private readonly StringBuilder _read = new();

    public RunningProgram(string program, IEnumerable<string> arguments)
    {
        _process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        _process.OutputDataReceived += (_, line) => _lines.Writer.TryWrite(line.Data ?? "");
        _process.ErrorDataReceived += (_, line) => _lines.Writer.TryWrite(line.Data ?? "");
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public int Id => _process.Id;

    /// <summary>Returns the next line of either output that contains a text.</summary>
    public async Task<string> Prints(string text)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(WaitMax);
        try
        {
            while (true)
            {
                var line = await _lines.Reader.ReadAsync(limit.Token);
                _read.AppendLine(line);
                if (line.Contains(text, StringComparison.Ordinal))
                {
                    return line;
                }
            }
        }
        catch (OperationCanceledException timeout)
        {
            throw new TimeoutException($"No line has '{text}':\n{_read}", timeout);
        }
    }

    /// <summary>Returns all lines so far, for the message of a failure.</summary>
    public string ReadOutput()
    {
        while (_lines.Reader.TryRead(out var line))
        {
            _read.AppendLine(line);
        }

        return _read.ToString();
    }

    public void Send(int signal) => Signal.Send(_process.Id, signal);

    /// <summary>Sends SIGTERM, and returns the exit code.</summary>
    public Task<int> Stop()
    {
        Send(Signal.Terminate);
        return Exits();
    }

    /// <summary>Returns the exit code.</summary>
    public async Task<int> Exits()
    {
        await _process.WaitForExitAsync(TestContext.Current.CancellationToken);
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
        }

        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
