using System.Globalization;
using System.Runtime.Versioning;

namespace Coordination.Server.Hosting;

/// <summary>
/// Removes the program's files from the memory of the process some time after the start, which uses most of their code and constants only
/// once. Pages that are needed again come back from the system's cache, without a read from the disk. The others are the first that the
/// system gives to other uses. Linux only.
/// </summary>
internal static class StartPages
{
    /// <summary>The time after the node is ready.</summary>
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(5);

    [SupportedOSPlatform("linux")]
    private const string MappingsFile = "/proc/self/smaps";

    /// <summary>Removes the pages once. Dispose the timer before the process ends.</summary>
    public static ITimer? ReleaseLater(TimeProvider time) =>
        OperatingSystem.IsLinux() ? time.CreateTimer(Release, null, Delay, Timeout.InfiniteTimeSpan) : null;

    /// <summary>
    /// Returns the mappings of files that are neither writable nor have pages that differ from the file, such as those of a debugger.
    /// </summary>
    /// <param name="lines">The lines of Linux' <c>smaps</c>: a line for each mapping, followed by its details.</param>
    public static IEnumerable<(nint Start, nint Length)> FindUnchanged(IEnumerable<string> lines)
    {
        (nint Start, nint Length)? current = null;
        foreach (var line in lines)
        {
            if (!char.IsAsciiLetterUpper(line[0]))
            {
                // START-END PERMISSIONS OFFSET DEVICE INODE [PATH]
                var fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
                current = fields is [_, [_, '-', _, 'p'], _, _, not "0", ..] ? Parse(fields[0]) : null;
            }
            else if (current is { } unchanged)
            {
                var isChanged = !line.EndsWith(" 0 kB", StringComparison.Ordinal)
                    && (line.StartsWith("Anonymous:", StringComparison.Ordinal) || line.StartsWith("Swap:", StringComparison.Ordinal));
                if (isChanged)
                {
                    current = null;
                }
                else if (line.StartsWith("VmFlags:", StringComparison.Ordinal))
                {
                    yield return unchanged;
                }
            }
        }
    }

    private static (nint Start, nint Length) Parse(string range)
    {
        var dash = range.IndexOf('-', StringComparison.Ordinal);
        var start = nint.Parse(range.AsSpan(0, dash), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
        return (start, nint.Parse(range.AsSpan(dash + 1), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture) - start);
    }

    [SupportedOSPlatform("linux")]
    private static void Release(object? state)
    {
        try
        {
            foreach ((var start, var length) in FindUnchanged(File.ReadLines(MappingsFile)))
            {
                // A refusal, for example of locked pages, leaves the memory as it is.
                MemoryAdvice.Give(start, length, MemoryAdvice.NotNeeded);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The system does not show the mappings.
        }
    }
}
