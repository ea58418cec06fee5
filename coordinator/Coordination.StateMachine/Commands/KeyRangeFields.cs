using Coordination.Serialization;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Commands;

/// <summary>Writes and reads key ranges as fields.</summary>
internal static class KeyRangeFields
{
    public static void WriteRange(this ref FieldWriter writer, KeyRange range)
    {
        writer.WriteBytes(range.Start);
        writer.WriteBool(range.End is not null);
        if (range.End is { } end)
        {
            writer.WriteBytes(end);
        }
    }

    /// <summary>Reads a range. It shares the arrays of a known one where they are equal.</summary>
    public static KeyRange ReadRange(this ref FieldReader reader, KeyRange known = default) =>
        KeyRange.Between(reader.ReadKey(known.Start), reader.ReadBool() ? reader.ReadKey(known.End) : null);

    /// <summary>Reads a key. Returns the known one if that is equal.</summary>
    public static byte[] ReadKey(this ref FieldReader reader, byte[]? known) =>
        reader.ReadBytes() is var key && known is not null && key.Span.SequenceEqual(known) ? known : key.ToArray();
}
