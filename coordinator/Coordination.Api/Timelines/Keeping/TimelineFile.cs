using System.Buffers.Binary;
using Coordination.Serialization;
using Coordination.Storage.Files;
using Google.Protobuf;

namespace Coordination.Api.Timelines.Keeping;

/// <summary>
/// Saves a store in the file <c>timeline</c> (docs/disk-format.md). Changes are appended without a sync. A file that has grown is
/// rewritten. Records that a crash or corruption destroys appear as a gap. Only the keeper's thread uses it.
/// </summary>
internal sealed class TimelineFile(IFileSystem files, string directory, ulong cluster, TimelineOptions options) : IDisposable
{
    public const string Name = "timeline";

    private const int HeaderBytes = 16;
    private const int FrameHeaderBytes = 8;
    private const int RecordsPerFrame = 250;

    /// <summary>No valid frame is longer, so a damaged length cannot exhaust the memory.</summary>
    private const int FrameBytesMax = 4 << 20;

    private readonly string _path = Path.Combine(directory, Name);

    /// <summary>The open file; null before the first rewrite and after a failed write.</summary>
    private IFile? _file;
    private long _length;
    private long _lengthMax;

    private static ReadOnlySpan<byte> Magic => "COORDTL1"u8;

    /// <summary>Reads the file up to its first damaged frame. Returns false if it has left something out.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public bool Load(TimelineStore store)
    {
        if (!files.Exists(_path))
        {
            return true;
        }

        using var file = files.OpenRead(_path);
        var (offset, time) = (HasOwnHeader(file) ? HeaderBytes : -1L, 0L);
        try
        {
            while (offset > 0 && FindFrame(file, ref offset) is { } frame)
            {
                foreach (var (name, record) in frame.Records)
                {
                    // The file has only this member's view, in its order. So unlike in a merge, the newer state counts.
                    store.Merge(name, record);
                    if (record.Ending == Ending.Unobserved)
                    {
                        store.Abandon(name, record, record.End);
                    }
                }

                store.Coverage.Load(frame);
                time = Math.Max(time, frame.Time);
            }
        }
        finally
        {
            store.EndLoading(time);
        }

        return offset == file.Length;
    }

    /// <summary>Saves the changes of a store, and the time until which it has recorded.</summary>
    /// <exception cref="IOException">The file cannot be written. The next call rewrites the whole file.</exception>
    public void Save(TimelineStore store)
    {
        (var file, _file) = (_file, null);
        var (unsaved, last) = (store.TakeUnsaved(), new TimelinePart { Time = store.Now });
        store.Coverage.WriteUnsaved(last);
        try
        {
            if (file is null || _length > _lengthMax)
            {
                file?.Dispose();
                file = Rewrite(store);
            }
            else
            {
                Append(file, unsaved, last);
            }

            (_file, file) = (file, null);
        }
        finally
        {
            file?.Dispose();
        }
    }

    /// <summary>Forgets the changes of a store, which the next <see cref="Save"/> makes up for.</summary>
    public void Skip(TimelineStore store)
    {
        store.TakeUnsaved();
        Dispose();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private static TimelinePart? FindFrame(IFile file, ref long offset)
    {
        Span<byte> header = stackalloc byte[FrameHeaderBytes];
        var left = file.Length - offset - FrameHeaderBytes;
        if (left < 0)
        {
            return null;
        }

        file.Read(offset, header);
        var length = BinaryPrimitives.ReadInt32LittleEndian(header);
        if (length <= 0 || length > Math.Min(left, FrameBytesMax))
        {
            return null;
        }

        var payload = new byte[length];
        file.Read(offset + FrameHeaderBytes, payload);
        if (Crc32C.Compute(payload) != BinaryPrimitives.ReadUInt32LittleEndian(header[4..]))
        {
            return null;
        }

        offset += FrameHeaderBytes + length;
        return TimelinePart.Parser.ParseFrom(payload);
    }

    private bool HasOwnHeader(IFile file)
    {
        var header = new byte[Math.Min(file.Length, HeaderBytes)];
        file.Read(0, header);
        return header.AsSpan().SequenceEqual(CreateHeader());
    }

    private byte[] CreateHeader()
    {
        byte[] header = [.. Magic, .. new byte[sizeof(ulong)]];
        BinaryPrimitives.WriteUInt64LittleEndian(header.AsSpan(Magic.Length), cluster);
        return header;
    }

    private IFile Rewrite(TimelineStore store)
    {
        var temporary = $"{_path}.tmp";
        try
        {
            using var file = files.OpenOrCreate(temporary);
            file.Truncate(0);
            file.Write(0, CreateHeader());
            _length = HeaderBytes;
            var last = new TimelinePart { Time = store.Now };
            store.Coverage.WriteAll(last);
            Append(file, store.Names.SelectMany(static name => name.Records.Select(record => (name.Name, record))), last);

            // Without the sync, a power loss after the rename could leave an empty file. The first file has nothing to lose.
            if (files.Exists(_path))
            {
                file.SyncAll();
            }
        }
        catch (IOException) when (files.Exists(temporary))
        {
            files.Delete(temporary);
            throw;
        }

        files.Rename(temporary, _path);
        _lengthMax = _length + options.AppendedBytesMax;
        return files.OpenOrCreate(_path);
    }

    /// <summary>The time and the coverage are in the last frame, so that they never claim records that are missing.</summary>
    private void Append(IFile file, IEnumerable<(string Name, TimelineRecord Record)> records, TimelinePart last)
    {
        foreach (var chunk in records.Chunk(RecordsPerFrame))
        {
            var frame = new TimelinePart();
            frame.AddRecords(chunk);
            Append(file, frame);
        }

        Append(file, last);
    }

    private void Append(IFile file, TimelinePart frame)
    {
        var bytes = new byte[FrameHeaderBytes + frame.CalculateSize()];
        var payload = bytes.AsSpan(FrameHeaderBytes);
        frame.WriteTo(payload);
        BinaryPrimitives.WriteInt32LittleEndian(bytes, payload.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(4), Crc32C.Compute(payload));
        file.Write(_length, bytes);
        _length += bytes.Length;
    }
}
