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
                found.AddRange(ReadChildren(task).Split(' ', StringSplitOptions.RemoveEmptyEntries)
                    .Select(static id => int.Parse(id, CultureInfo.InvariantCulture)));
            }
        }

        return found;
    }

    private static string ReadChildren(string task)
    {
        try
        {
            return File.ReadAllText(Path.Combine(task, "children"));
        }
        catch (IOException) when (!Directory.Exists(task))
        {
            // The thread has just ended.
            return string.Empty;
        }
    }
}
