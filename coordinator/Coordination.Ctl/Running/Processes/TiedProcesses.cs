using System.Runtime.Versioning;

namespace Coordination.Ctl.Running.Processes;

/// <summary>
/// Makes the kernel kill the processes of a tree when this process ends. Their process group belongs to the caller of coordctl, so each has
/// its own <see cref="ExitPipe"/>. A new one gets it within <see cref="Interval"/>. <see cref="Kill"/> also reaches those without a pipe.
/// Disposal lets them outlive this process. Thread-safe.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class TiedProcesses : IDisposable
{
    /// <summary>Stays below the usual limit of 1,024 open files.</summary>
    private const int ProcessesMax = 256;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly Dictionary<int, int[]> _pipes = [];
    private readonly ProcessTree _tree;
    private readonly Timer _scans;
    private volatile List<int> _running = [];
    private int _program;
    private bool _isDisposed;

    public TiedProcesses(ProcessTree tree)
    {
        _tree = tree;
        _scans = new Timer(_ => Scan(), null, Interval, Interval);
    }

    /// <summary>Ties the program immediately, and also where the tree cannot be read.</summary>
    public void Add(int program)
    {
        lock (_lock)
        {
            Tie(_program = program);
            _running = [.. _running, program];
        }
    }

    /// <summary>Suspends the known processes. It is quick, because it does not read the tree.</summary>
    public void Suspend() => Send(_running, Libc.SIGSTOP);

    /// <summary>Kills all processes. It suspends them first, so that none can start another one that is not found.</summary>
    public void Kill()
    {
        HashSet<int> suspended = [];
        while (Scan().FindAll(suspended.Add) is [_, ..] found)
        {
            Send(found, Libc.SIGSTOP);
        }

        Send(_running, Libc.SIGKILL);
    }

    public void Dispose()
    {
        _scans.Dispose();
        lock (_lock)
        {
            (_isDisposed, _running) = (true, []);
            _pipes.Keys.ToList().ForEach(Untie);
        }
    }

    private static void Send(List<int> processes, int signal) => processes.ForEach(process => _ = Libc.kill(process, signal));

    /// <summary>Ties the new processes, and returns all. The known ones are still found after the root of the tree has ended.</summary>
    private List<int> Scan()
    {
        lock (_lock)
        {
            var running = _isDisposed ? [] : _tree.Read(_running).ConvertAll(static process => process.Id);
            _pipes.Keys.Except([_program, .. running]).ToList().ForEach(Untie);
            running.ForEach(Tie);
            return _running = running;
        }
    }

    private void Tie(int process)
    {
        if (_pipes.Count < ProcessesMax && !_pipes.ContainsKey(process) && ExitPipe.TryOpen(process) is { } pipe)
        {
            _pipes[process] = pipe;
        }
    }

    private void Untie(int process)
    {
        ExitPipe.Close(_pipes[process]);
        _pipes.Remove(process);
    }
}
