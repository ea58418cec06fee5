using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.Versioning;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Coordination.Client;

/// <summary>
/// Lists the leases of one client in a file that the process keeps locked. The kernel releases the lock when the process and its forks have
/// ended, so getting it proves that. The first line is the file's <see cref="FileIdentity"/>, and each further one is a lease. Nothing is
/// synced, because the file means nothing after a reboot. Thread-safe.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class SessionFile
{
    public const string Extension = ".sessions";

    /// <summary>A hexadecimal lease id and a line end.</summary>
    private const int LineLength = 17;

    /// <summary>Keeps the garbage collector from closing a file, which would look like a crash.</summary>
    private static readonly ConcurrentDictionary<SessionFile, bool> Open = new();

    private readonly Lock _lock = new();
    private readonly Dictionary<LeaseId, int> _lines = [];
    private readonly Stack<int> _freeLines = new();
    private readonly string _path;
    private readonly SafeFileHandle _file;
    private readonly int _start;

    private SessionFile(string path, SafeFileHandle file, int start) => (_path, _file, _start) = (path, file, start);

    /// <exception cref="IOException">The file cannot be written, or its lock would prove nothing.</exception>
    public static SessionFile Create(string directory)
    {
        Directory.CreateDirectory(directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        if (new DriveInfo(directory).DriveType == DriveType.Network)
        {
            throw new IOException("It is on a network file system, where a running process can lose its lock.");
        }

        // Other processes see the file only when it is locked.
        var draft = Path.Combine(directory, Guid.NewGuid().ToString("n"));
        var file = File.OpenHandle(draft, FileMode.CreateNew, FileAccess.ReadWrite);
        try
        {
            var identity = FileIdentity.TryLock(file) ?? throw new IOException("Its files cannot be locked.");
            RandomAccess.Write(file, Encoding.ASCII.GetBytes($"{identity}\n"), 0);
            File.Move(draft, draft + Extension, overwrite: true);
            var created = new SessionFile(draft + Extension, file, identity.Length + 1);
            Open[created] = true;
            return created;
        }
        catch
        {
            file.Dispose();
            File.Delete(draft);
            throw;
        }
    }

    /// <summary>Returns the leases of a file whose process has ended, and none for a copy. Returns null if the process may run.</summary>
    public static IReadOnlyList<LeaseId>? FindAbandoned(string path)
    {
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.None);
            if (FileIdentity.TryLock(file.SafeFileHandle) is not { } identity)
            {
                return null;
            }

            using var reader = new StreamReader(file);
            List<LeaseId> leases = [];
            var isOriginal = reader.ReadLine() == identity;
            while (isOriginal && reader.ReadLine() is { Length: LineLength - 1 } line
                && long.TryParse(line, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id))
            {
                // The clients for Node and Python write zeros for a lease whose child process would survive a crash.
                leases.AddRange(id == 0 ? [] : [new LeaseId(id)]);
            }

            return leases;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The file is locked, belongs to another user, or was just deleted.
            return null;
        }
    }

    /// <summary>Records a lease. If the disk refuses that, a crash costs the time to live of the lease.</summary>
    public void Add(LeaseId lease)
    {
        lock (_lock)
        {
            var line = _freeLines.TryPop(out var free) ? free : _lines.Count;
            _lines[lease] = line;
            try
            {
                RandomAccess.Write(_file, Encoding.ASCII.GetBytes($"{lease.Value:x16}\n"), _start + ((long)line * LineLength));
            }
            catch (Exception failure) when (failure is IOException or ObjectDisposedException)
            {
                // The disk is full, or the client was disposed.
            }
        }
    }

    /// <summary>Lets another lease use the line of one that is being revoked.</summary>
    public void Remove(LeaseId lease)
    {
        lock (_lock)
        {
            if (_lines.Remove(lease, out var line))
            {
                _freeLines.Push(line);
            }
        }
    }

    /// <summary>Deletes the file, unless it has leases. Then it stays locked, because their work can run until the process ends.</summary>
    public void Close()
    {
        lock (_lock)
        {
            if (_lines.Count > 0)
            {
                return;
            }

            TryDelete(_path);
            _file.Dispose();
        }

        Open.TryRemove(this, out _);
    }

    public static void TryDelete(string path)
    {
        try
        {
            File.Delete(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The next process reads it again, and finds that its leases have ended.
        }
    }
}
