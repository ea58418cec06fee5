using System.Runtime.Versioning;

namespace Coordination.Ctl.Running.Processes;

/// <summary>
/// Makes the kernel kill a program and its descendants if this process is killed. Their process group belongs to the caller, so each has
/// its own <see cref="ExitPipe"/>. A descendant gets it within <see cref="Interval"/>. Disposal lets them outlive this process.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class TiedProcesses : IAsyncDisposable
{
    /// <summary>Leaves enough of the usual 1,024 open files for the connections.</summary>
    private const int ProcessesMax = 256;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<int, int[]> _pipes = [];
    private readonly PeriodicTimer _timer = new(Interval);
    private readonly Task _following;

    public TiedProcesses(ProcessTree tree, int program)
    {
        Tie(program);
        _following = FollowAsync(tree, program);
    }

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _following;
        foreach (var pipe in _pipes.Values)
        {
            ExitPipe.Close(pipe);
        }
    }

    private async Task FollowAsync(ProcessTree tree, int program)
    {
        while (await _timer.WaitForNextTickAsync())
        {
            var running = tree.Read().ConvertAll(static process => process.Id);
            foreach (var ended in _pipes.Keys.Except([program, .. running]).ToList())
            {
                ExitPipe.Close(_pipes[ended]);
                _pipes.Remove(ended);
            }

            running.ForEach(Tie);
        }
    }

    private void Tie(int process)
    {
        if (_pipes.Count < ProcessesMax && !_pipes.ContainsKey(process) && ExitPipe.TryOpen(process) is { } pipe)
        {
            _pipes[process] = pipe;
        }
    }
}
