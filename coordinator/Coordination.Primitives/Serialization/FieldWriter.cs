using System.Buffers;
using System.Buffers.Binary;

namespace Coordination.Serialization;

/// <summary>
/// Writes binary fields one after the other. Fixed-size numbers are little-endian, all others are base-128 varints as in protobuf.
/// Pass the writer by reference, and call <see cref="Flush"/> after the last field.
/// </summary>
/// <param name="output">The buffer that receives the bytes.</param>
public ref struct FieldWriter(IBufferWriter<byte> output)
{
    private const int VarintBytesMax = 10;

    private readonly IBufferWriter<byte> _output = output;
    private Span<byte> _buffer = output.GetSpan();
    private int _written;

    /// <summary>Writes one byte.</summary>
    public void WriteByte(byte value)
    {
        if (_written == _buffer.Length)
        {
            Grow(1);
        }

        _buffer[_written++] = value;
    }

    /// <summary>Writes a flag as one byte, 0 or 1.</summary>
    public void WriteBool(bool value) => WriteByte(value ? (byte)1 : (byte)0);

    /// <summary>Writes a number as eight bytes.</summary>
    public void WriteFixed64(ulong value)
    {
        EnsureRoom(sizeof(ulong));
        BinaryPrimitives.WriteUInt64LittleEndian(_buffer[_written..], value);
        _written += sizeof(ulong);
    }

    /// <summary>Writes a number as a varint.</summary>
    public void WriteUInt64(ulong value)
    {
        // Most numbers have one byte. The JIT compiler needs the local copies to omit a second bounds check.
        var buffer = _buffer;
        var written = _written;
        if (value < 0x80 && (uint)written < (uint)buffer.Length)
        {
            buffer[written] = (byte)value;
            _written = written + 1;
        }
        else
        {
            WriteVarint(value);
        }
    }

    /// <summary>Writes a signed number as a varint. Negative numbers take ten bytes.</summary>
    public void WriteInt64(long value) => WriteUInt64((ulong)value);

    /// <summary>Writes the number of items that follow.</summary>
    public void WriteCount(int count) => WriteUInt64((ulong)count);

    /// <summary>Writes the difference between two numbers, which is short if they are close.</summary>
    public void WriteDifference(ulong from, ulong to)
    {
        // Zigzag encoding makes small negative numbers short. The difference can wrap around, so it exists for every pair of numbers.
        var difference = (long)(to - from);
        WriteUInt64((ulong)((difference << 1) ^ (difference >> 63)));
    }

    /// <summary>Writes the length of <paramref name="value"/>, then its bytes.</summary>
    public void WriteBytes(ReadOnlySpan<byte> value)
    {
        WriteCount(value.Length);
        WriteRaw(value);
    }

    /// <summary>Writes bytes without their length.</summary>
    public void WriteRaw(ReadOnlySpan<byte> value)
    {
        EnsureRoom(value.Length);
        value.CopyTo(_buffer[_written..]);
        _written += value.Length;
    }

    /// <summary>Commits the written fields to the buffer.</summary>
    public void Flush()
    {
        _output.Advance(_written);
        _written = 0;
        _buffer = default;
    }

    private void WriteVarint(ulong value)
    {
        EnsureRoom(VarintBytesMax);
        var buffer = _buffer[_written..];
        var length = 0;
        while (value >= 0x80)
        {
            buffer[length++] = (byte)(value | 0x80);
            value >>= 7;
        }

        buffer[length++] = (byte)value;
        _written += length;
    }

    private void EnsureRoom(int bytes)
    {
        if (_buffer.Length - _written < bytes)
        {
            Grow(bytes);
        }
    }

    private void Grow(int bytes)
    {
        Flush();
        _buffer = _output.GetSpan(bytes);
    }
}
