using System.Globalization;

namespace Coordination.Benchmarks.Load.Measuring;

/// <summary>The total resource usage of several processes.</summary>
/// <param name="CpuSeconds">Processor time, user and system.</param>
/// <param name="PrivateBytes">Memory in RAM at this moment, without mapped files, whose pages the system can take back.</param>
/// <param name="WrittenBytes">Bytes that were written to a disk or are in the page cache for it.</param>
internal readonly record struct ProcessUsage(double CpuSeconds, long PrivateBytes, long WrittenBytes)
{
    /// <summary>The kernel reports processor time in hundredths of a second on every architecture.</summary>
    private const double TicksPerSecond = 100;

    public static ProcessUsage Read(IEnumerable<int> pids)
    {
        var total = default(ProcessUsage);
        foreach (var pid in pids)
        {
            try
            {
                total += Parse(ReadFile(pid, "stat"), ReadFile(pid, "status"), ReadFile(pid, "io"));
            }
            catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
            {
                throw new LoadException($"cannot read what process {pid} uses: {gone.Message}", gone);
            }
        }

        return total;
    }

    /// <summary>Reads only the processor time, which also needs no permission for the processes of other users.</summary>
    public static double ReadCpuSeconds(IEnumerable<int> pids) => pids.Sum(static pid => Parse(ReadFile(pid, "stat"), "", "").CpuSeconds);

    /// <summary>Reads the contents of the files of these names in the process's folder of the proc file system.</summary>
    public static ProcessUsage Parse(string stat, string status, string io)
    {
        // The name of the program, in parentheses, may contain anything; the fields after it are numbers.
        var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        const int UserTime = 11;
        const int SystemTime = 12;
        var ticks = ParseNumber(fields[UserTime]) + ParseNumber(fields[SystemTime]);
        return new ProcessUsage(ticks / TicksPerSecond, FindNumber(status, "RssAnon:") * 1024, FindNumber(io, "write_bytes:"));
    }

    public static ProcessUsage operator +(ProcessUsage left, ProcessUsage right) => new(
        left.CpuSeconds + right.CpuSeconds, left.PrivateBytes + right.PrivateBytes, left.WrittenBytes + right.WrittenBytes);

    private static string ReadFile(int pid, string name) => File.ReadAllText($"/proc/{pid}/{name}");

    /// <summary>
    /// Returns the number with the label, or 0 if it is missing. An exiting process reports no memory, which is not an error.
    /// </summary>
    private static long FindNumber(string lines, string label)
    {
        foreach (var line in lines.AsSpan().EnumerateLines())
        {
            if (line.StartsWith(label))
            {
                var value = line[label.Length..].Trim();
                var unit = value.IndexOf(' ');
                return ParseNumber(unit < 0 ? value : value[..unit]);
            }
        }

        return 0;
    }

    private static long ParseNumber(ReadOnlySpan<char> digits) => long.Parse(digits, CultureInfo.InvariantCulture);
}
