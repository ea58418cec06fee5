
namespace Coordination.Server.Logging;

/// <summary>Writes log lines to all outputs of the node. A write blocks while an output does. Thread-safe.</summary>
internal sealed class LogOutput : IDisposable
{
    private readonly Lock _gate = new();
    private readonly List<Stream> _streams = [];
    private readonly bool _isPrivate;

    private LogOutput(bool isPrivate) => _isPrivate = isPrivate;

    /// <summary>Opens outputs.</summary>
    /// <param name="names">The names of the outputs.</param>
    /// <param name="setting">The setting that has the names, for messages.</param>
    /// <param name="rotation">The rules for replacing large files; null if they are not replaced.</param>
    /// <param name="isPrivate">Whether other users of the machine may not read the files.</param>
    /// <exception cref="NodeStartException">A file cannot be opened.</exception>
    public static LogOutput Open(
        IReadOnlyList<string> names, string setting = "--log-outputs", LogRotationOptions? rotation = null, bool isPrivate = false)
    {
        var output = new LogOutput(isPrivate);
        try
        {
            foreach (var name in names)
            {
                output._streams.Add(output.OpenOne(name, rotation));
            }

            return output;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            output.Dispose();
            throw new NodeStartException($"The log cannot be written: {exception.Message.TrimEnd('.')}. Correct {setting}.", exception);
        }
    }

    /// <summary>Writes a line. Returns false if an output did not take it.</summary>
    public bool Write(byte[] line)
    {
        var isWritten = true;
        lock (_gate)
        {
            foreach (var stream in _streams)
            {
                isWritten &= TryWrite(stream, line);
            }
        }

        return isWritten;
    }

    /// <summary>
    /// Opens the files again by their names, after a tool such as logrotate has renamed them. A file that cannot be opened stays as it was.
    /// </summary>
    public void Reopen()
    {
        lock (_gate)
        {
            for (var i = 0; i < _streams.Count; i++)
            {
                if (_streams[i] is FileStream { Name: var path } old && TryOpenFile(path) is { } renewed)
                {
                    _streams[i] = renewed;
                    old.Dispose();
                }
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_gate)
        {
            _streams.ForEach(stream => stream.Dispose());
            _streams.Clear();
        }
    }

    private Stream OpenOne(string name, LogRotationOptions? rotation) => name switch
    {
        "stdout" => Console.OpenStandardOutput(),
        "default" or "stderr" => Console.OpenStandardError(),
        _ => rotation is null ? OpenFile(name) : new RotatingLogFile(name, rotation, TimeProvider.System),
    };

    private FileStream OpenFile(string path)
    {
        if (!_isPrivate)
        {
            return new FileStream(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        }

        var file = PrivateFile.Open(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite);
        if (file.CanSeek && file.Length > 0)
        {
            // An earlier release, or a tool, created it. The group may be chosen on purpose. Devices have no length, and keep their
            // permissions.
            PrivateFile.TryForbid(path, PrivateFile.Others);
        }

        return file;
    }

    private FileStream? TryOpenFile(string path)
    {
        try
        {
            return OpenFile(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static bool TryWrite(Stream stream, byte[] line)
    {
        try
        {
            stream.Write(line);
            stream.Flush();
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // A closed pipe or a full disk must not stop the node, and the node's own log cannot have the error.
            return false;
        }
    }
}
