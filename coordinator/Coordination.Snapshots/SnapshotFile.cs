using System.Security.Cryptography;
using Coordination.Programs;
using Coordination.Snapshots.Bolt;
using Coordination.Storage.Checkpoints;
using Coordination.Storage.Files;
using Coordination.Storage.State;

namespace Coordination.Snapshots;

/// <summary>
/// A file that <c>etcdctl snapshot save</c> has stored: from etcd, from this product, or from its releases before the format of etcd. Not
/// thread-safe.
/// </summary>
public sealed class SnapshotFile : IDisposable
{
    private const int DigestBytes = 32;
    private const int SectorBytes = 512;
    private const int BufferBytes = 1 << 20;

    private static readonly byte[] EarlierFormat = "COORDBAK"u8.ToArray();

    private readonly IFile _file;
    private readonly string? _temporary;

    private SnapshotFile(IFile file, string? temporary, BoltReader content)
    {
        _file = file;
        _temporary = temporary;
        Content = content;
    }

    /// <summary>Gets the content.</summary>
    public BoltReader Content { get; }

    /// <summary>Opens a file and verifies its digest.</summary>
    /// <param name="path">The file.</param>
    /// <param name="temporary">A path for temporary files. Nothing exists there, but its parent does.</param>
    /// <param name="skipsDigest">
    /// Whether a missing or wrong digest is accepted. The database in the data directory of an etcd has none.
    /// </param>
    /// <exception cref="InvalidDataException">The file is damaged, or no snapshot.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static SnapshotFile Open(string path, string temporary, bool skipsDigest)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        ArgumentException.ThrowIfNullOrEmpty(temporary);
        var file = RealFileSystem.Instance.OpenRead(Path.GetFullPath(path));
        try
        {
            if (IsOfEarlierFormat(file))
            {
                file.Dispose();
                Convert(path, temporary);
                file = RealFileSystem.Instance.OpenRead(temporary);
                return new SnapshotFile(file, temporary, BoltReader.Open(file, file.Length));
            }

            var hasDigest = file.Length % SectorBytes == DigestBytes;
            var length = hasDigest ? file.Length - DigestBytes : file.Length;
            if (!skipsDigest)
            {
                Verify(file, length, hasDigest);
            }

            return new SnapshotFile(file, null, BoltReader.Open(file, length));
        }
        catch
        {
            file.Dispose();
            File.Delete(temporary);
            throw;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _file.Dispose();
        if (_temporary is not null)
        {
            File.Delete(_temporary);
        }
    }

    private static bool IsOfEarlierFormat(IFile file)
    {
        var start = new byte[EarlierFormat.Length];
        if (file.Length < start.Length)
        {
            return false;
        }

        file.Read(0, start);
        return start.AsSpan().SequenceEqual(EarlierFormat);
    }

    /// <summary>Writes a snapshot of an earlier release in etcd's format.</summary>
    private static void Convert(string path, string target)
    {
        var directory = target + ".store";
        try
        {
            CheckpointRestore.Restore(path, directory);
            using var store = RocksDbStateStore.Open(directory, new StateStoreOptions());
            using var output = PrivateFile.Create(target);
            foreach (var part in new SnapshotWriter(store, static () => []).Write())
            {
                output.Write(part.Span);
            }
        }
        finally
        {
            if (Directory.Exists(directory))
            {
                Directory.Delete(directory, recursive: true);
            }
        }
    }

    private static void Verify(IFile file, long length, bool hasDigest)
    {
        if (!hasDigest)
        {
            throw new InvalidDataException(
                "it has no digest, so it may be incomplete; a database that was copied from a data directory needs "
                    + "'coordctl snapshot restore --skip-hash-check'");
        }

        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[BufferBytes];
        for (long offset = 0; offset < length;)
        {
            var part = buffer.AsSpan(0, (int)Math.Min(buffer.Length, length - offset));
            file.Read(offset, part);
            digest.AppendData(part);
            offset += part.Length;
        }

        var expected = new byte[DigestBytes];
        file.Read(length, expected);
        var actual = digest.GetHashAndReset();
        if (!actual.AsSpan().SequenceEqual(expected))
        {
            throw new InvalidDataException(
                $"it is damaged: its sha256 is {System.Convert.ToHexStringLower(actual)}, and it should be "
                + System.Convert.ToHexStringLower(expected));
        }
    }
}
