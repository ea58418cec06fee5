using System.IO.Compression;
using System.Text;
using Coordination.Protocol.Etcd;
using Google.Protobuf;

namespace Coordination.Ctl.Backups.Files;

/// <summary>
/// A file with the changes of keys since the previous file of a backup, and with the leases that they need. An instance writes one.
/// docs/operations/backups.md has the format.
/// </summary>
internal sealed class ChangeFile : IDisposable
{
    private const byte EndRecord = 0;
    private const byte PreviousRecord = 1;
    private const byte LeaseRecord = 2;
    private const byte EventRecord = 3;

    /// <summary>More than the largest request that a server accepts.</summary>
    private const int RecordBytesMax = 128 << 20;

    private readonly BinaryWriter _writer;

    public ChangeFile(string path, BackupFile previous)
    {
        _writer = new BinaryWriter(new BufferedStream(new GZipStream(PrivateFile.Create(path), CompressionLevel.Fastest), 64 * 1024));
        _writer.Write(Magic);
        Write(PreviousRecord, Encoding.UTF8.GetBytes(previous.Name));
    }

    private static ReadOnlySpan<byte> Magic => "COORDCH1"u8;

    /// <summary>Reads a whole file, and returns the file whose state it continues.</summary>
    /// <param name="path">The file.</param>
    /// <param name="onLease">Receives each lease, before the changes that need it.</param>
    /// <param name="onRevision">Receives the changes of each revision.</param>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static BackupFile Read(string path, Action<LeaseGrantRequest>? onLease = null, Action<IReadOnlyList<Event>>? onRevision = null)
    {
        using var reader = new BinaryReader(new BufferedStream(new GZipStream(File.OpenRead(path), CompressionMode.Decompress)));
        try
        {
            var previous = reader.ReadBytes(Magic.Length).AsSpan().SequenceEqual(Magic) && ReadRecord(reader) is (PreviousRecord, var name)
                ? BackupFile.Parse(Encoding.UTF8.GetString(name))
                : null;
            if (previous is null)
            {
                throw new InvalidDataException("it does not begin like a file with changes");
            }

            ReadChanges(reader, onLease, onRevision);

            // The checksum of gzip is verified at the end of the stream.
            return reader.BaseStream.ReadByte() < 0 ? previous : throw new InvalidDataException("bytes follow after its end");
        }
        catch (Exception damage) when (damage is EndOfStreamException or InvalidProtocolBufferException)
        {
            throw new InvalidDataException("it is damaged, or its end is missing", damage);
        }
    }

    public void Add(LeaseGrantRequest lease) => Write(LeaseRecord, lease.ToByteArray());

    public void Add(Event change) => Write(EventRecord, change.ToByteArray());

    /// <summary>Marks the file as complete.</summary>
    public void Finish() => Write(EndRecord, []);

    public void Dispose() => _writer.Dispose();

    private static void ReadChanges(BinaryReader reader, Action<LeaseGrantRequest>? onLease, Action<IReadOnlyList<Event>>? onRevision)
    {
        List<Event> revision = [];
        while (ReadRecord(reader) is (not EndRecord and var kind, var content))
        {
            if (kind == LeaseRecord)
            {
                onLease?.Invoke(LeaseGrantRequest.Parser.ParseFrom(content));
                continue;
            }

            if (kind != EventRecord || Event.Parser.ParseFrom(content) is not { Kv.Key.Length: > 0 } change)
            {
                throw new InvalidDataException($"it has an invalid record of kind {kind}");
            }

            if (revision.Count > 0 && revision[0].Kv.ModRevision != change.Kv.ModRevision)
            {
                onRevision?.Invoke(revision);
                revision = [];
            }

            revision.Add(change);
        }

        if (revision.Count > 0)
        {
            onRevision?.Invoke(revision);
        }
    }

    private static (byte Kind, byte[] Content) ReadRecord(BinaryReader reader)
    {
        var kind = reader.ReadByte();
        var length = reader.ReadInt32();
        var content = length is >= 0 and <= RecordBytesMax
            ? new byte[length]
            : throw new InvalidDataException($"it has a record of {length} bytes");
        reader.BaseStream.ReadExactly(content);
        return (kind, content);
    }

    private void Write(byte kind, byte[] content)
    {
        _writer.Write(kind);
        _writer.Write(content.Length);
        _writer.Write(content);
    }
}
