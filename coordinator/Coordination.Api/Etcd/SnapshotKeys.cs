using System.Buffers.Binary;
using Coordination.Protocol.Etcd;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Store;

namespace Coordination.Api.Etcd;

/// <summary>
/// The keys of partitions other than the first one, for a snapshot. They are in a temporary file, because the snapshot reads them twice,
/// and the partitions change in the meantime. Not thread-safe.
/// </summary>
/// <param name="path">The file, which does not exist yet.</param>
internal sealed class SnapshotKeys(string path) : IDisposable
{
    private const int LeaseOffset = 2 * sizeof(int);
    private const int RevisionOffset = LeaseOffset + sizeof(long);
    private const int CreateRevisionOffset = RevisionOffset + sizeof(long);
    private const int VersionOffset = CreateRevisionOffset + sizeof(long);
    private const int HeaderBytes = VersionOffset + sizeof(long);
    private const int BufferBytes = 64 * 1024;

    /// <summary>The directory of the file is private, as for all data.</summary>
    private readonly FileStream _file = new(
        path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.None, BufferBytes, FileOptions.DeleteOnClose);

    private readonly HashSet<long> _leases = [];

    /// <summary>Gets the leases of the keys, also of removed ones.</summary>
    public IReadOnlySet<long> Leases => _leases;

    /// <summary>Gets or sets the end of the keys. Set it to remove the last ones.</summary>
    public long Length
    {
        get => _file.Position;
        set
        {
            _file.SetLength(value);
            _file.Position = value;
        }
    }

    /// <summary>Adds keys at the end.</summary>
    public void Add(IReadOnlyList<Protocol.Etcd.KeyValue> keys)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        foreach (var key in keys)
        {
            BinaryPrimitives.WriteInt32LittleEndian(header, key.Key.Length);
            BinaryPrimitives.WriteInt32LittleEndian(header[sizeof(int)..], key.Value.Length);
            BinaryPrimitives.WriteInt64LittleEndian(header[LeaseOffset..], key.Lease);
            BinaryPrimitives.WriteInt64LittleEndian(header[RevisionOffset..], key.ModRevision);
            BinaryPrimitives.WriteInt64LittleEndian(header[CreateRevisionOffset..], key.CreateRevision);
            BinaryPrimitives.WriteInt64LittleEndian(header[VersionOffset..], key.Version);
            _file.Write(header);
            _file.Write(key.Key.Span);
            _file.Write(key.Value.Span);
            if (key.Lease != 0)
            {
                _leases.Add(key.Lease);
            }
        }
    }

    /// <summary>Reads all keys, from the first one on. They have the revisions of their partitions.</summary>
    public IEnumerable<StoredVersion> Read()
    {
        _file.Position = 0;
        var header = new byte[HeaderBytes];
        long NumberAt(int offset) => BinaryPrimitives.ReadInt64LittleEndian(header.AsSpan(offset));
        while (_file.ReadAtLeast(header, HeaderBytes, throwOnEndOfStream: false) == HeaderBytes)
        {
            var key = new byte[BinaryPrimitives.ReadInt32LittleEndian(header)];
            var value = new byte[BinaryPrimitives.ReadInt32LittleEndian(header.AsSpan(sizeof(int)))];
            _file.ReadExactly(key);
            _file.ReadExactly(value);
            yield return new StoredVersion(
                new Revision(NumberAt(RevisionOffset), 0), key, value, NumberAt(CreateRevisionOffset), NumberAt(VersionOffset),
                NumberAt(LeaseOffset));
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();
}
