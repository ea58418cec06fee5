using System.Runtime.Versioning;
using Coordination.Ctl.Running.Processes;

namespace Coordination.Ctl.Leases.Guarding;

/// <summary>
/// Makes the kernel kill the descendants of this process when it is killed. Their process group belongs to the caller of coordctl, so each
/// has its own <see cref="ExitPipe"/>. A new one gets it within <see cref="Interval"/>. Disposal lets them continue. Thread-safe.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class TiedProcesses : IDisposable
{
    /// <summary>Each pipe counts toward a limit of the user, which is 16,384 pages by default.</summary>
    private const int PipesMax = 4096;

    private const int OtherFiles = 100;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly Dictionary<int, int[]> _pipes = [];
    private readonly ProcessTree _tree;
    private readonly int _program;
    private readonly long _pipesMax;
    private readonly Timer _scans;
    private volatile List<int> _running;
    private bool _isDisposed;

    /// <param name="tree">The descendants.</param>
    /// <param name="program">The first one. It is tied immediately, and also where the tree cannot be read.</param>
    public TiedProcesses(ProcessTree tree, int program)
    {
        (_tree, _program, _running) = (tree, program, [program]);
        _pipesMax = Math.Clamp((RaiseFileLimit() - OtherFiles) / 2, 1, PipesMax);
        Tie(program);
        _scans = new Timer(_ => Scan(), null, Interval, Interval);
    }

    /// <summary>Kills the processes of the last scan. That is quick, because it does not read the tree.</summary>
    public void KillKnown() => _running.ForEach(static process => _ = Libc.kill(process, Libc.SIGKILL));

    public void Dispose()
    {
        _scans.Dispose();
        lock (_lock)
        {
            (_isDisposed, _running) = (true, []);
            _pipes.Keys.ToList().ForEach(Untie);
        }
    }

    private static long RaiseFileLimit()
    {
        Span<long> softAndHard = stackalloc long[2];
        _ = Libc.getrlimit(Libc.RLIMIT_NOFILE, softAndHard);
        return Libc.setrlimit(Libc.RLIMIT_NOFILE, [softAndHard[1], softAndHard[1]]) == 0 ? softAndHard[1] : softAndHard[0];
    }

    private void Scan()
    {
        lock (_lock)
        {
            var running = _isDisposed ? [] : _tree.Read().ConvertAll(static process => process.Id);
            _pipes.Keys.Except([_program, .. running]).ToList().ForEach(Untie);
            running.ForEach(Tie);
            _running = running;
        }
    }

    private void Tie(int process)
    {
        if (_pipes.Count < _pipesMax && !_pipes.ContainsKey(process) && ExitPipe.TryOpen(process) is { } pipe)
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
