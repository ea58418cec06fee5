namespace Coordination.Server.Tests.Load;

/// <summary>A cgroup with a limit, as in a container: .NET sees it, and the kernel ends a process above it. Needs root.</summary>
internal sealed class MemoryGroup : IDisposable
{
    private readonly string _folder;

    public MemoryGroup(long bytes)
    {
        // Version 2 allows no limits below a group with processes.
        var version1 = File.ReadLines("/proc/self/cgroup").Select(static line => line.Split(':'))
            .FirstOrDefault(static fields => fields[1] == "memory");
        var parent = version1 is null ? "/sys/fs/cgroup" : $"/sys/fs/cgroup/memory{version1[2]}";
        _folder = Directory.CreateDirectory(Path.Combine(parent, $"member-{Guid.NewGuid():n}")).FullName;
        File.WriteAllText(Path.Combine(_folder, version1 is null ? "memory.max" : "memory.limit_in_bytes"), $"{bytes}");
    }

    /// <summary>Gets the beginning of a command that runs the rest in this group.</summary>
    public string[] Runner => ["sh", "-c", """echo $$ > "$0/cgroup.procs" && exec "$@" """, _folder];

    public void Dispose() => Directory.Delete(_folder);
}
