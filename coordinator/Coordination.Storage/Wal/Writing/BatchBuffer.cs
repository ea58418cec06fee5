using System.Buffers.Binary;
using Coordination.Raft.Identity;
using Coordination.Storage.Wal.Format;

namespace Coordination.Storage.Wal.Writing;

/// <summary>
/// Builds a batch in place: the payload is written directly to its position in the sectors, <see cref="Seal"/> adds the frames, and the
/// file gets the whole batch in one write. The buffer is reused for all batches and keeps the size of the largest one.
/// </summary>
internal sealed class BatchBuffer
{
    private const int InitialBytes = 64 * Sector.Bytes;

    /// <summary>A larger buffer is released after <see cref="SmallBatchesMax"/> batches that did not need it.</summary>
    private const int KeptBytesMax = 1 << 20;

    private const int SmallBatchesMax = 16;

    private int _smallBatches;
    private byte[] _bytes = new byte[InitialBytes];
    private int _position = BatchHeader.PayloadOffset;
    private int _sectorEnd = Sector.Bytes;

    /// <summary>Gets the size of the payload in bytes.</summary>
    public int PayloadBytes { get; private set; }

    /// <summary>Gets the size of the batch in the file in bytes.</summary>
    public int FileBytes => BatchHeader.SectorsFor(PayloadBytes) * Sector.Bytes;

    public void Clear()
    {
        _smallBatches = _bytes.Length > KeptBytesMax && _sectorEnd <= KeptBytesMax ? _smallBatches + 1 : 0;
        if (_smallBatches >= SmallBatchesMax)
        {
            _bytes = new byte[InitialBytes];
        }

        PayloadBytes = 0;
        _position = BatchHeader.PayloadOffset;
        _sectorEnd = Sector.Bytes;
    }

    public void Write(ReadOnlySpan<byte> payload)
    {
        PayloadBytes += payload.Length;
        while (true)
        {
            var room = _sectorEnd - _position;
            if (payload.Length <= room)
            {
                payload.CopyTo(_bytes.AsSpan(_position));
                _position += payload.Length;
                return;
            }

            payload[..room].CopyTo(_bytes.AsSpan(_position));
            payload = payload[room..];
            BeginSector();
        }
    }

    public void WriteRecordHeader(PartitionId partition, RecordKind kind, int bodyBytes)
    {
        Span<byte> header = stackalloc byte[RecordLayout.HeaderBytes];
        BinaryPrimitives.WriteInt32LittleEndian(header, bodyBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(header[4..], partition.Value);
        header[8] = (byte)kind;
        Write(header);
    }

    /// <summary>Adds the frames and returns the bytes to write. They are valid until the buffer is used again.</summary>
    /// <param name="number">The batch's number.</param>
    /// <param name="durableThrough">The last batch known to be durable.</param>
    /// <param name="chain">The CRC of the previous sector. On return, the CRC of the batch's last sector.</param>
    public ReadOnlySpan<byte> Seal(ulong number, ulong durableThrough, ref uint chain)
    {
        Invariant.Check(durableThrough < number, $"Batch {number} cannot know of batch {durableThrough}.");
        var fileBytes = FileBytes;
        Invariant.Check(fileBytes == _sectorEnd, $"A batch of {PayloadBytes} bytes takes {fileBytes}, but {_sectorEnd} were laid out.");
        _bytes.AsSpan(_position, _sectorEnd - _position).Clear();
        new BatchHeader(number, durableThrough, PayloadBytes).Encode(_bytes);
        var kind = SectorKind.BatchStart;
        for (var offset = 0; offset < fileBytes; offset += Sector.Bytes)
        {
            chain = Sector.Seal(_bytes.AsSpan(offset, Sector.Bytes), kind, (uint)(offset / Sector.Bytes), chain);
            kind = SectorKind.Continuation;
        }

        return _bytes.AsSpan(0, fileBytes);
    }

    private void BeginSector()
    {
        _position = _sectorEnd + Sector.HeaderBytes;
        _sectorEnd += Sector.Bytes;
        if (_sectorEnd > _bytes.Length)
        {
            Array.Resize(ref _bytes, _bytes.Length * 2);
        }
    }
}
