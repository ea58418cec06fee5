using System.Globalization;

namespace Coordination.Processes.Links;

/// <summary>
/// Finds the process that opened a connection on this machine. It uses the socket tables in <c>/proc</c>, so it does not depend on the
/// protocol between the members.
/// </summary>
public static class ConnectionOwner
{
    private const int LocalColumn = 1;
    private const int RemoteColumn = 2;
    private const int InodeColumn = 9;
    private const int LooksMax = 5;

    // Connections over loopback can use either address family.
    private static readonly string[] Tables = ["/proc/net/tcp", "/proc/net/tcp6"];

    /// <summary>Returns the process that connected from one port to the other, or null if it is not in the list or has ended.</summary>
    public static int? Find(int port, int dialed, IEnumerable<int> processes)
    {
        // The kernel's table can change while it is read, so a single read can miss a line.
        var inode = Enumerable.Range(0, LooksMax).Select(_ => FindInode(port, dialed)).FirstOrDefault(found => found is not null);
        if (inode is null)
        {
            return null;
        }

        var socket = $"socket:[{inode}]";
        return processes.Select(id => (int?)id).FirstOrDefault(id => Holds(id!.Value, socket));
    }

    private static string? FindInode(int port, int dialed) =>
        Tables.Where(File.Exists).SelectMany(table => File.ReadLines(table).Skip(1))
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(columns => PortOf(columns[LocalColumn]) == port && PortOf(columns[RemoteColumn]) == dialed)
            .Select(columns => columns[InodeColumn])
            .FirstOrDefault();

    private static int PortOf(string address) =>
        int.Parse(address.AsSpan(address.IndexOf(':', StringComparison.Ordinal) + 1), NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private static bool Holds(int process, string socket)
    {
        try
        {
            return Directory.GetFileSystemEntries($"/proc/{process}/fd").Any(file => FindTarget(file) == socket);
        }
        catch (IOException)
        {
            // The process has ended.
            return false;
        }
    }

    private static string? FindTarget(string file)
    {
        try
        {
            return new FileInfo(file).LinkTarget;
        }
        catch (IOException)
        {
            // The descriptor was closed during the search.
            return null;
        }
    }
}
