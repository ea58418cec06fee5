using System.Net;

namespace Coordination.Programs;

/// <summary>A query. It refers to the bytes of the client's message.</summary>
internal readonly ref struct DnsQuery
{
    public const int HeaderSize = 12;

    /// <summary>The fields type and class, which follow the name in the question.</summary>
    public const int QuestionTailSize = 4;

    public ushort Id { get; init; }

    public ushort Flags { get; init; }

    /// <summary>Gets the code of the reply, if the query cannot be answered.</summary>
    public DnsResponseCode Error { get; init; }

    /// <summary>Gets the question as it was received: name, type and class. Empty if it is malformed.</summary>
    public ReadOnlySpan<byte> Question { get; init; }

    public DnsRecordType Type { get; init; }

    public ushort Class { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the client supports extensions (RFC 6891). Then the reply must have them, too.
    /// </summary>
    public bool HasExtensions { get; init; }

    /// <summary>Gets the largest UDP reply that the client accepts, in bytes.</summary>
    public int ReplySizeMax { get; init; }

    /// <summary>Gets a value that indicates whether the client wants signatures. There are none, but the reply repeats the flag.</summary>
    public bool WantsSignatures { get; init; }

    /// <summary>Gets the encoded name of the question.</summary>
    public ReadOnlySpan<byte> Name => Question[..^QuestionTailSize];

    /// <summary>Creates a query that asks for recursion.</summary>
    /// <exception cref="FormatException">The name is not valid in DNS.</exception>
    public static byte[] Write(ushort id, string name, DnsRecordType type)
    {
        const ushort RecursionDesired = 0x0100;
        var encoded = DnsName.Encode(name) ?? throw new FormatException($"{name} is no domain name");
        return [.. Fields(id, RecursionDesired, 1, 0, 0, 0), .. encoded, .. Fields((ushort)type, DnsMessage.Internet)];

        static IEnumerable<byte> Fields(params ushort[] fields) =>
            fields.SelectMany(static field => (byte[])[(byte)(field >> 8), (byte)field]);
    }
}
