using System.Runtime.Versioning;

namespace Coordination.Ctl.Running.Processes;

/// <summary>A process that <see cref="ChildProcesses"/> has started.</summary>
/// <param name="Id">The id of the process.</param>
/// <param name="Exit">Its exit code; 128 plus the number of the signal if one ended it, as in a shell.</param>
[SupportedOSPlatform("linux")]
internal sealed record ChildProcess(int Id, Task<int> Exit)
{
    public void Send(int signal)
    {
        if (!Exit.IsCompleted)
        {
            _ = Libc.kill(Id, signal);
        }
    }
}
