using System.Security.Cryptography;

namespace Coordination.Certificates;

/// <summary>
/// A value that is read from files. If changed files are invalid, the previous value stays. Thread-safe.
/// </summary>
internal sealed class ReloadedFiles<T> : IReloadable
    where T : class
{
    private readonly object _lock = new();
    private readonly IReadOnlyList<string> _paths;
    private readonly Func<T> _read;
    private volatile T _current;
    private volatile string? _problem;
    private volatile string _seen;
    private int _version;

    /// <summary>Reads the files for the first time.</summary>
    /// <param name="subject">A description of the value for messages.</param>
    /// <param name="paths">The files.</param>
    /// <param name="read">Reads the value; throws exceptions that <see cref="PemFiles.IsUnreadable"/> recognizes.</param>
    public ReloadedFiles(string subject, IEnumerable<string?> paths, Func<T> read)
    {
        Subject = subject;
        _paths = [.. paths.OfType<string>()];
        _read = read;
        _seen = Fingerprint();
        _current = read();
    }

    /// <inheritdoc/>
    public string Subject { get; }

    /// <inheritdoc/>
    public int Version => Volatile.Read(ref _version);

    /// <inheritdoc/>
    public string? Problem => _problem;

    /// <summary>Gets the current value.</summary>
    public T Current => _current;

    /// <inheritdoc/>
    public bool Reload()
    {
        // Handshakes compare the files in parallel. After a change they wait, because the previous CA or revocation list is wrong now.
        if (IsUnchanged())
        {
            return false;
        }

        lock (_lock)
        {
            return ReloadLocked();
        }
    }

    private bool IsUnchanged()
    {
        try
        {
            return Fingerprint() == _seen;
        }
        catch (Exception unreadable) when (PemFiles.IsUnreadable(unreadable))
        {
            return false;
        }
    }

    private bool ReloadLocked()
    {
        var (before, now) = (_problem, _seen);
        try
        {
            now = Fingerprint();
            if (now == _seen)
            {
                return false;
            }

            _current = _read();
            _problem = null;
            Volatile.Write(ref _version, _version + 1);
            _seen = now;
            return true;
        }
        catch (Exception unreadable) when (PemFiles.IsUnreadable(unreadable))
        {
            // Certificate and key are seldom replaced at the same moment. If they do not match yet, the second change triggers another
            // read.
            _problem = unreadable.Message;
            _seen = now;
            return before != _problem;
        }
    }

    /// <summary>
    /// Returns a hash of the files' content. Timestamps are not reliable: the new file may be older than the one it replaces.
    /// </summary>
    private string Fingerprint() =>
        string.Concat(_paths.Select(static path => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)))));
}
