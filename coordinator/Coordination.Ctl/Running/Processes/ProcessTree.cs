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
    /// <summary>
    /// The position of this PID namespace in the lists of <c>/proc/PID/status</c>. It is not 0 if <c>/proc</c> belongs to an outer one,
    /// whose numbers mean other processes here.
    /// </summary>
    private static readonly int Depth = Math.Max(0, FindField(ReadStatus("self"), "NSpid").Length - 1);

    /// <summary>The wait for killed processes is limited, because they can hang in the kernel.</summary>
    private static readonly TimeSpan KillMax = TimeSpan.FromSeconds(5);

    private readonly HashSet<int> _earlier = [];

    public ProcessTree() => _earlier = [.. Read().Select(static process => process.Id)];

    /// <summary>Gets or sets a process that does not count, although its descendants do.</summary>
    public int Hidden { get; set; }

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
        HashSet<int> seen = [];
        Visit("self");

        // The children of a process that exited during the first pass have moved to this one.
        Visit("self");
        return running;

        void Visit(string parent)
        {
            foreach (var folder in ReadChildren(parent).Where(seen.Add))
            {
                var status = ReadStatus($"{folder}");
                if ((Depth == 0 && status.Length > 0 ? folder : FindNumber(status, "NSpid", Depth)) is not { } id || _earlier.Contains(id))
                {
                    continue;
                }

                // The state is that of the main thread, which can exit before the other threads.
                if (id != Hidden && (FindField(status, "State") is not [['Z', ..]] || FindNumber(status, "Threads") > 1))
                {
                    running.Add((id, Math.Max(0, Libc.getpgid(id))));
                }

                Visit($"{folder}");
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

    private static string[] ReadStatus(string folder) => ReadOr([], () => File.ReadAllText($"/proc/{folder}/status").Split('\n'));

    private static string[] FindField(string[] status, string name) =>
        Array.Find(status, line => line.StartsWith($"{name}:", StringComparison.Ordinal))?.Split('\t')[1..] ?? [];

    private static int? FindNumber(string[] status, string name, int position = 0) =>
        int.TryParse(FindField(status, name).ElementAtOrDefault(position), CultureInfo.InvariantCulture, out var number) ? number : null;

    private static IEnumerable<int> ReadChildren(string parent) => ReadOr([], () => Directory.GetDirectories($"/proc/{parent}/task"))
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
