using Coordination.Serialization;

namespace Coordination.StateMachine.Commands;

/// <summary>Encodes <see cref="KeyWrites"/> as the bytes that <see cref="CommandCodec"/> has for their general form.</summary>
internal static class KeyWritesCodec
{
    public static void Write(ref FieldWriter writer, KeyWrites writes)
    {
        writer.WriteCount(writes.Count);
        foreach (var write in writes.Items)
        {
            var key = write.Key.Span;
            writer.WriteByte((byte)CommandKind.Txn);
            writer.WriteCount(1);
            WriteRange(ref writer, key);
            writer.WriteInt64((long)CompareTarget.Create);
            writer.WriteInt64((long)CompareResult.Equal);
            writer.WriteInt64(write.CreateRevision);
            writer.WriteBytes([]);
            writer.WriteCount(1);
            writer.WriteByte((byte)(write.IsPut ? CommandKind.Put : CommandKind.DeleteRange));
            if (write.IsPut)
            {
                writer.WriteBytes(key);
                writer.WriteBytes(write.Value.Span);
                writer.WriteFixed64((ulong)write.Lease);
            }
            else
            {
                WriteRange(ref writer, key);
            }

            // The operation has no flags, and the failure branch is empty.
            writer.WriteByte(0);
            writer.WriteCount(0);
        }
    }

    /// <summary>Reads a list of operations if it has the compact form. Otherwise it returns null, and has read nothing.</summary>
    public static KeyWrites? TryRead(ref FieldReader reader)
    {
        var ahead = reader;
        var count = ahead.ReadCount();
        if (count is 0 or > KeyWrites.CountMax || TryReadWrite(ref ahead) is not { } first)
        {
            return null;
        }

        var items = new KeyWrite[count];
        items[0] = first;
        for (var i = 1; i < count; i++)
        {
            if (TryReadWrite(ref ahead) is not { } next)
            {
                return null;
            }

            items[i] = next;
        }

        reader = ahead;
        return new KeyWrites(items);
    }

    /// <summary>The range of one key ends with that key and a zero.</summary>
    private static void WriteRange(ref FieldWriter writer, ReadOnlySpan<byte> key)
    {
        writer.WriteBytes(key);
        writer.WriteBool(true);
        writer.WriteCount(key.Length + 1);
        writer.WriteRaw(key);
        writer.WriteByte(0);
    }

    private static KeyWrite? TryReadWrite(ref FieldReader reader)
    {
        if (reader.ReadByte() != (byte)CommandKind.Txn || reader.ReadCount() != 1 || ReadSingleKey(ref reader) is not { IsEmpty: false } key
            || reader.ReadInt64() != (long)CompareTarget.Create || reader.ReadInt64() != (long)CompareResult.Equal)
        {
            return null;
        }

        var write = new KeyWrite(key, reader.ReadInt64());
        if (reader.ReadCount() != 0 || reader.ReadCount() != 1
            || reader.ReadByte() != (byte)(write.IsPut ? CommandKind.Put : CommandKind.DeleteRange)
            || !(write.IsPut ? reader.ReadBytes() : ReadSingleKey(ref reader)).Span.SequenceEqual(key.Span))
        {
            return null;
        }

        write = write.IsPut ? write with { Value = reader.ReadBytes(), Lease = (long)reader.ReadFixed64() } : write;
        return reader.ReadByte() == 0 && reader.ReadCount() == 0 ? write : null;
    }

    /// <summary>Reads a range, and returns its only key; empty for any other range.</summary>
    private static ReadOnlyMemory<byte> ReadSingleKey(ref FieldReader reader) =>
        reader.ReadBytes() is var start && reader.ReadBool() && reader.ReadBytes().Span is [.. var end, 0] && end.SequenceEqual(start.Span)
            ? start
            : default;
}
