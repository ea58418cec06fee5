using System.Globalization;

namespace Coordination.Benchmarks.Proxies;

/// <summary>A process with all its descendants, so that a server with several processes is measured as one.</summary>
internal static class ProcessTree
{
    public static IReadOnlyList<int> Of(int root)
    {
        List<int> found = [root];
        for (var i = 0; i < found.Count; i++)
        {
            foreach (var task in Directory.EnumerateDirectories($"/proc/{found[i]}/task"))
            {
                found.AddRange(Read(task, "children").Split(' ', StringSplitOptions.RemoveEmptyEntries)
                    .Select(static id => int.Parse(id, CultureInfo.InvariantCulture)));
            }
        }

        return found;
    }

    /// <summary>Returns how often the running threads have slept and were woken.</summary>
    public static long CountWakeUps(int root) => (
        from process in Of(root)
        from task in Directory.EnumerateDirectories($"/proc/{process}/task")
        from line in Read(task, "status").Split('\n')
        where line.StartsWith("voluntary_ctxt_switches:", StringComparison.Ordinal)
        select long.Parse(line.Split(':')[1], CultureInfo.InvariantCulture)).Sum();

    private static string Read(string task, string file)
    {
        try
        {
            return File.ReadAllText(Path.Combine(task, file));
        }
        catch (IOException) when (!Directory.Exists(task))
        {
            // The thread has just ended.
            return string.Empty;
        }
    }
}
