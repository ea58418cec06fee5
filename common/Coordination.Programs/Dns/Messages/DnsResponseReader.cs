using System.Text;
using static Coordination.Programs.DnsMessage;

namespace Coordination.Programs;

/// <summary>Reads the responses of other servers.</summary>
internal static class DnsResponseReader
{
    private const int ErrorMask = 0xF;

    /// <summary>Compressed names point backwards, so a valid name has few pointers.</summary>
    private const int PointersMax = 32;

    /// <summary>Reads a response.</summary>
    /// <param name="message">The message.</param>
    /// <param name="type">The type of the records to return. Others, such as aliases, are skipped.</param>
    /// <exception cref="FormatException">It is no response, or is malformed.</exception>
    public static DnsResponse Read(byte[] message, DnsRecordType type)
    {
        try
        {
            var flags = Field(message, 2);
            var isTruncated = (flags & IsTruncated) != 0;
            return (flags & IsResponse) == 0
                ? throw new FormatException("the message is no response")
                : new DnsResponse(Field(message, 0), isTruncated, flags & ErrorMask, isTruncated ? [] : ReadRecords(message, type));
        }
        catch (ArgumentOutOfRangeException cut)
        {
            throw new FormatException("the response ends too early", cut);
        }
    }

    private static List<DnsRecord> ReadRecords(byte[] message, DnsRecordType type)
    {
        var place = DnsQuery.HeaderSize;
        for (var i = 0; i < Field(message, 4); i++)
        {
            place = SkipName(message, place) + DnsQuery.QuestionTailSize;
        }

        var records = new List<DnsRecord>();
        for (var i = 0; i < Field(message, 6); i++)
        {
            place = SkipName(message, place);
            var data = place + RecordFieldsSize;
            if (Field(message, place) == (ushort)type)
            {
                // A service's target follows its priority, weight and port.
                records.Add(type == DnsRecordType.Service
                    ? new DnsRecord(ReadName(message, data + 6), Field(message, data + 4))
                    : new DnsRecord(ReadName(message, data), 0));
            }

            place = data + Field(message, data - sizeof(ushort));
        }

        return records;
    }

    private static int SkipName(byte[] message, int place) =>
        FindNameEnd(message, place) is >= 0 and var end ? end : throw new FormatException("a name in the response is malformed");

    private static string ReadName(byte[] message, int place)
    {
        var labels = new List<string>();
        var pointers = 0;
        while (message.AsSpan(place, 1)[0] is > 0 and var length)
        {
            if (length > DnsName.LabelMax)
            {
                place = ++pointers <= PointersMax
                    ? Field(message, place) & DnsReply.PointerMax
                    : throw new FormatException("a name in the response has no end");
            }
            else
            {
                labels.Add(Encoding.ASCII.GetString(message.AsSpan(place + 1, length)));
                place += 1 + length;
            }
        }

        return string.Join('.', labels);
    }
}
