using Coordination.Programs;
using Microsoft.Win32.SafeHandles;

namespace Coordination.Storage.Files;

/// <summary>An open file of this machine. Reads and writes have a position, and are not buffered in the process.</summary>
internal sealed class RealFile : IFile
{
    private const int ZerosBytes = 1 << 20;
    private const int WindowsDiskFull = unchecked((int)0x80070070);
    private const int WindowsHandleDiskFull = unchecked((int)0x80070027);

    private readonly string _path;
    private readonly FileStream _stream;
    private readonly SafeFileHandle _handle;

    /// <summary>Opens a file to read it. With <paramref name="canWrite"/>, also to write it, and creates it if it does not exist.</summary>
    public RealFile(string path, bool canWrite)
    {
        _path = path;
        try
        {
            const FileShare Others = FileShare.ReadWrite | FileShare.Delete;
            _stream = canWrite
                ? PrivateFile.Open(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, Others)
                : new FileStream(path, FileMode.Open, FileAccess.Read, Others, bufferSize: 0);
            _handle = _stream.SafeFileHandle;
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new IOException($"{path}: this user may not open the file.", denied);
        }
    }

    public long Length => RandomAccess.GetLength(_handle);

    public void Read(long offset, Span<byte> destination)
    {
        while (!destination.IsEmpty)
        {
            var read = RandomAccess.Read(_handle, destination, offset);
            if (read == 0)
            {
                throw new EndOfStreamException($"{_path}: the file ends at {offset}, {destination.Length} bytes too early.");
            }

            destination = destination[read..];
            offset += read;
        }
    }

    public void Write(long offset, ReadOnlySpan<byte> source)
    {
        try
        {
            RandomAccess.Write(_handle, source, offset);
        }
        catch (IOException failure) when (IsDiskFull(failure))
        {
            throw new DiskFullException($"{_path}: no space is left for {source.Length} bytes at {offset}.", failure);
        }
    }

    public void Preallocate(long length)
    {
        var from = Length;
        if (length > from && !(OperatingSystem.IsLinux() && LinuxFiles.TryAllocate(_handle, _path, from, length - from)))
        {
            WriteZeros(from, length);
        }
    }

    public void SyncData()
    {
        if (OperatingSystem.IsLinux())
        {
            // The sync of a deleted file succeeds, although its data end with the process.
            LinuxFiles.SyncData(_handle, _path);
            if (LinuxFiles.IsDeleted(_handle))
            {
                throw new IOException(
                    $"A file in {Path.GetDirectoryName(_path)} was deleted while it was in use. Replace this member, or restore a backup.");
            }
        }
        else
        {
            RandomAccess.FlushToDisk(_handle);
        }
    }

    public void SyncAll()
    {
        if (OperatingSystem.IsLinux())
        {
            LinuxFiles.SyncAll(_handle, _path);
        }
        else
        {
            RandomAccess.FlushToDisk(_handle);
        }
    }

    public void Truncate(long length) => RandomAccess.SetLength(_handle, length);

    public void Dispose() => _stream.Dispose();

    private static bool IsDiskFull(IOException failure) =>
        OperatingSystem.IsWindows()
            ? failure.HResult is WindowsDiskFull or WindowsHandleDiskFull
            : LinuxFiles.IsDiskFull(failure.HResult);

    private void WriteZeros(long from, long to)
    {
        var zeros = new byte[Math.Min(ZerosBytes, to - from)];
        while (from < to)
        {
            var count = (int)Math.Min(zeros.Length, to - from);
            Write(from, zeros.AsSpan(0, count));
            from += count;
        }
    }
}
