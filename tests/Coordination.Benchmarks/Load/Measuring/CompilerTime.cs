using System.Diagnostics;
using System.Globalization;

namespace Coordination.Benchmarks.Load.Measuring;

/// <summary>
/// Measures the processor time of the threads on which .NET optimizes code. On busy cores, that takes up to a minute, and a program is
/// slower until then. Other programs have no such threads.
/// </summary>
/// <param name="pids">The processes.</param>
internal sealed class CompilerTime(IReadOnlyList<int> pids)
{
    /// <summary>The rounds after which a warm-up ends in any case.</summary>
    public const int RoundsMax = 30;

    private const double WarmShareMax = 0.03;

    private readonly Dictionary<string, long> _before = ReadNanoseconds(pids);
    private readonly long _started = Stopwatch.GetTimestamp();

    /// <summary>Returns whether these threads have used hardly any of a core since this object was created.</summary>
    public bool IsWarm() => ReadNanoseconds(pids).Sum(thread => thread.Value - _before.GetValueOrDefault(thread.Key))
        < Stopwatch.GetElapsedTime(_started).TotalNanoseconds * WarmShareMax;

    private static Dictionary<string, long> ReadNanoseconds(IReadOnlyList<int> pids)
    {
        Dictionary<string, long> times = new(StringComparer.Ordinal);
        foreach (var thread in pids.Select(static pid => $"/proc/{pid}/task").Where(Directory.Exists).SelectMany(Directory.GetDirectories))
        {
            try
            {
                if (File.ReadAllText($"{thread}/comm").StartsWith(".NET Tiered", StringComparison.Ordinal))
                {
                    times[thread] = long.Parse(File.ReadAllText($"{thread}/schedstat").Split(' ')[0], CultureInfo.InvariantCulture);
                }
            }
            catch (IOException)
            {
                // The thread has just ended.
            }
        }

        return times;
    }
}
