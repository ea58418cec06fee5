using System.Buffers.Binary;
using System.Net;

namespace Coordination.Programs;

/// <summary>The layout that queries and responses share (RFC 1035, section 4).</summary>
internal static class DnsMessage
{
    public const ushort IsResponse = 0x8000;
    public const ushort IsTruncated = 0x0200;
    public const ushort Internet = 1;

    /// <summary>The result of a query with an unknown version of EDNS (RFC 6891, section 9).</summary>
    public const DnsResponseCode BadVersion = (DnsResponseCode)16;

    /// <summary>Type, class, time to live and data length.</summary>
    public const int RecordFieldsSize = 10;

    /// <summary>Marks a length as the beginning of a pointer to the rest of a name.</summary>
    public const int PointerMask = 0xC0;

    /// <summary>Reads a field of two bytes.</summary>
    public static ushort Field(ReadOnlySpan<byte> message, int place) => BinaryPrimitives.ReadUInt16BigEndian(message[place..]);

    /// <summary>Returns the position after a name that may be compressed; -1 if it is malformed.</summary>
    public static int FindNameEnd(ReadOnlySpan<byte> message, int place)
    {
        while (place < message.Length)
        {
            int length = message[place];
            if (length == 0)
            {
                return place + 1;
            }

            if ((length & PointerMask) == PointerMask)
            {
                return place + 2;
            }

            if (length > DnsName.LabelMax)
            {
                return -1;
            }

            place += 1 + length;
        }

        return -1;
    }
}
