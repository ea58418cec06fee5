using System.Buffers.Binary;
using System.Net;
using static Coordination.Programs.DnsMessage;

namespace Coordination.Programs;

/// <summary>
/// Reads queries (RFC 1035, section 4). The name of a question is the first name of a message, so it cannot be compressed. All other names
/// are skipped without following their pointers. Therefore, no message can cause a loop.
/// </summary>
internal static class DnsQueryReader
{
    public const int ReplySizeMin = 512;

    private const int OperationMask = 0x7800;
    private const int VersionMask = 0x00FF_0000;
    private const int WantsSignatures = 0x8000;

    /// <summary>Reads a query. Returns false if the message must not be answered: it is too short, or a response.</summary>
    public static bool TryRead(ReadOnlySpan<byte> message, out DnsQuery query)
    {
        query = default;
        if (message.Length < DnsQuery.HeaderSize)
        {
            return false;
        }

        var (id, flags) = (Field(message, 0), Field(message, 2));
        if ((flags & IsResponse) != 0)
        {
            return false;
        }

        if ((flags & OperationMask) != 0)
        {
            query = new DnsQuery { Id = id, Flags = flags, Error = DnsResponseCode.NotImplemented };
            return true;
        }

        query = ReadQuestion(message, id, flags);
        return true;
    }

    private static DnsQuery ReadQuestion(ReadOnlySpan<byte> message, ushort id, ushort flags)
    {
        var malformed = new DnsQuery { Id = id, Flags = flags, Error = DnsResponseCode.FormatError };
        var nameEnd = FindQuestionNameEnd(message);
        var end = nameEnd + DnsQuery.QuestionTailSize;
        if (Field(message, 4) != 1 || nameEnd < 0 || end > message.Length)
        {
            return malformed;
        }

        var records = Field(message, 6) + Field(message, 8) + Field(message, 10);
        if (!TryReadExtensions(message, end, records, out var extensions))
        {
            return malformed;
        }

        return new DnsQuery
        {
            Id = id,
            Flags = flags,
            Question = message[DnsQuery.HeaderSize..end],
            Type = (DnsRecordType)Field(message, nameEnd),
            Class = Field(message, nameEnd + 2),
            HasExtensions = extensions is not null,
            ReplySizeMax = Math.Max((int)(extensions?.Size ?? 0), ReplySizeMin),
            WantsSignatures = ((extensions?.Flags ?? 0) & WantsSignatures) != 0,
            Error = ((extensions?.Flags ?? 0) & VersionMask) != 0 ? BadVersion : DnsResponseCode.NoError,
        };
    }

    /// <summary>Returns the position after the name of the question; -1 if it is malformed.</summary>
    private static int FindQuestionNameEnd(ReadOnlySpan<byte> message)
    {
        for (var place = DnsQuery.HeaderSize; place < message.Length && place < DnsQuery.HeaderSize + DnsName.SizeMax;
            place += 1 + message[place])
        {
            if (message[place] == 0)
            {
                return place + 1;
            }

            if (message[place] > DnsName.LabelMax)
            {
                return -1;
            }
        }

        return -1;
    }

    /// <summary>Finds the record with the client's extensions, and skips all others. Returns false if a record is malformed.</summary>
    private static bool TryReadExtensions(ReadOnlySpan<byte> message, int place, int records, out (ushort Size, int Flags)? extensions)
    {
        extensions = null;
        for (; records > 0; records--)
        {
            var isRoot = place < message.Length && message[place] == 0;
            place = FindNameEnd(message, place);
            if (place < 0 || place + RecordFieldsSize > message.Length)
            {
                return false;
            }

            if ((DnsRecordType)Field(message, place) == DnsRecordType.Options)
            {
                if (!isRoot || extensions is not null)
                {
                    return false;
                }

                extensions = (Field(message, place + 2), BinaryPrimitives.ReadInt32BigEndian(message[(place + 4)..]));
            }

            place += RecordFieldsSize + Field(message, place + RecordFieldsSize - 2);
        }

        return place <= message.Length;
    }
}
