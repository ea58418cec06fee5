using System.Diagnostics;
using System.Globalization;
using System.Runtime.Versioning;
using Coordination.Client;

namespace Coordination.Ctl.Running.Processes;

/// <summary>
/// The descendants of this process that start after this object, in any process group. Earlier ones are left alone, such as a sidecar that
/// a script started before <c>exec coordctl</c>. Orphans stay in the tree while this process is a subreaper. Thread-safe.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class ProcessTree
{
    /// <summary>The position of <c>num_threads</c> in <c>/proc/PID/stat</c>, counted from the state.</summary>
    private const int ThreadCountField = 17;

    /// <summary>The wait for killed processes is limited, because they can hang in the kernel.</summary>
    private static readonly TimeSpan KillMax = TimeSpan.FromSeconds(5);

    private readonly HashSet<int> _earlier = [];

    public ProcessTree() => _earlier = [.. Read().Select(static process => process.Id)];

    /// <summary>Gets or sets a process that does not count, although its descendants do.</summary>
    public int Hidden { get; set; }

    /// <summary>Makes this process a subreaper, and returns a new tree.</summary>
    public static ProcessTree AdoptOrphans()
    {
        _ = Libc.prctl(Libc.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
        return new ProcessTree();
    }

    /// <summary>Repeats a function that kills processes, until it finds none.</summary>
    public static Task KillAsync(Func<bool> kill) => WaitWhileAsync(kill, KillMax);

    /// <summary>Polls a condition until it is false, or until the time is up.</summary>
    public static async Task WaitWhileAsync(Func<bool> condition, TimeSpan timeout)
    {
        var began = Stopwatch.GetTimestamp();
        var pauses = new Backoff(TimeSpan.FromMilliseconds(2), TimeSpan.FromMilliseconds(50), TimeProvider.System);
        while (condition() && Stopwatch.GetElapsedTime(began) < timeout)
        {
            await pauses.WaitAsync(CancellationToken.None);
        }
    }

    /// <summary>Returns the processes that have not exited.</summary>
    public List<(int Id, int Group)> Read()
    {
        List<(int Id, int Group)> running = [];

        // In a PID namespace without its own /proc, the numbers there belong to other processes.
        if (new FileInfo("/proc/self").LinkTarget != $"{Environment.ProcessId}")
        {
            return running;
        }

        HashSet<int> seen = [.. _earlier];
        Visit(Environment.ProcessId);

        // The children of a process that exited during the first pass have moved to this one.
        Visit(Environment.ProcessId);
        return running;

        void Visit(int parent)
        {
            foreach (var id in ReadChildren(parent).Where(seen.Add))
            {
                // The state, the parent and the group follow the name, which can contain any character (proc(5)).
                var fields = ReadOr("", () => File.ReadAllText($"/proc/{id}/stat")).Split(") ")[^1].Split(' ');

                // The state is that of the main thread, which can exit before the other threads.
                if (id != Hidden && fields is [var state, _, var group, ..]
                    && (state != "Z" || fields[ThreadCountField] is not ("0" or "1")))
                {
                    running.Add((id, int.Parse(group, CultureInfo.InvariantCulture)));
                }

                Visit(id);
            }
        }
    }

    /// <summary>Sends a signal to all processes. Returns whether there were any.</summary>
    public bool Send(int signal)
    {
        var running = Read();
        running.ForEach(process => _ = Libc.kill(process.Id, signal));
        return running.Count > 0;
    }

    private static IEnumerable<int> ReadChildren(int parent) => ReadOr([], () => Directory.GetDirectories($"/proc/{parent}/task"))
        .SelectMany(thread => ReadOr("", () => File.ReadAllText($"{thread}/children")).Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Select(static id => int.Parse(id, CultureInfo.InvariantCulture));

    private static T ReadOr<T>(T missing, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The process has exited, or is hidden from this user.
            return missing;
        }
    }
}
