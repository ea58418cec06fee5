using System.Buffers;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Serialization;

namespace Coordination.Replication.Snapshots;

/// <summary>
/// Entries in a temporary file, in batches that each become one append. Positions and checksums stay in memory, so the file needs no sync
/// and no recovery. All methods block. Not thread-safe.
/// </summary>
internal sealed class BacklogFile(Func<Stream> create) : IDisposable
{
    private const int BatchBytes = 64 << 10;

    private Stream? _stream;

    /// <exception cref="IOException">The disk is full or has failed.</exception>
    public List<Batch> Append(ReadOnlySpan<Entry> entries)
    {
        var stream = _stream ??= create();
        var (batches, buffer, count) = (new List<Batch>(), new ArrayBufferWriter<byte>(), 0);
        foreach (var entry in entries)
        {
            var writer = new FieldWriter(buffer);
            writer.WriteUInt64(entry.Term.Value);
            writer.WriteByte((byte)entry.Kind);
            writer.WriteBytes(entry.Data.Span);
            writer.Flush();
            count++;
            if (buffer.WrittenCount >= BatchBytes || entry == entries[^1])
            {
                var offset = stream.Seek(0, SeekOrigin.End);
                batches.Add(new Batch(entry.Index, entry.Term, count, offset, buffer.WrittenCount, Crc32C.Compute(buffer.WrittenSpan)));
                stream.Write(buffer.WrittenSpan);
                buffer.ResetWrittenCount();
                count = 0;
            }
        }

        return batches;
    }

    /// <exception cref="IOException">The batch cannot be read, or is damaged.</exception>
    public Entry[] Read(Batch batch)
    {
        var bytes = new byte[batch.Bytes];
        _stream!.Position = batch.Offset;
        _stream.ReadExactly(bytes);
        if (Crc32C.Compute(bytes) != batch.Checksum)
        {
            throw new IOException($"The entries up to {batch.Last} are damaged.");
        }

        var reader = new FieldReader(bytes);
        var entries = new Entry[batch.Count];
        for (var i = 0; i < entries.Length; i++)
        {
            var index = new LogIndex(batch.Last.Value - (ulong)(entries.Length - 1 - i));
            entries[i] = new Entry(new Term(reader.ReadUInt64()), index, (EntryKind)reader.ReadByte(), reader.ReadBytes());
        }

        return entries;
    }

    public void Dispose() => _stream?.Dispose();

    /// <summary>The position of a batch in the log and in the file.</summary>
    public readonly record struct Batch(LogIndex Last, Term LastTerm, int Count = 0, long Offset = 0, int Bytes = 0, uint Checksum = 0);
}
