using System.Buffers.Binary;
using System.Net;
using static Coordination.Programs.DnsMessage;

namespace Coordination.Programs;

/// <summary>
/// Writes a reply into a buffer that is used again for the next one. A record that does not fit is left out. The reply is then marked
/// as truncated, unless the record was only additional (RFC 2181, section 9). One caller at a time.
/// </summary>
internal sealed class DnsReply(Memory<byte> buffer)
{
    /// <summary>The largest message over TCP, whose length has two bytes.</summary>
    public const int SizeMax = ushort.MaxValue;

    /// <summary>Pointers to names have 14 bits.</summary>
    public const int PointerMax = 0x3FFF;

    private const int ExtensionsSize = 11;
    private const int Pointer = 0xC000;
    private const ushort IsAuthoritative = 0x0400;

    /// <summary>Operation, "recursion desired" and "checking disabled" are those of the query.</summary>
    private const ushort RepeatedFlags = 0x7910;

    /// <summary>The largest UDP query that is read, which clients get to know.</summary>
    private const ushort QuerySizeMax = 1232;

    private Memory<byte> _buffer = buffer;
    private int[] _counts = new int[4];
    private byte[] _name = new byte[2];
    private int _aliases;
    private int _start;
    private int _length;
    private int _end;
    private ushort _flags;
    private bool _hasExtensions;
    private bool _wantsSignatures;

    /// <summary>
    /// Gets the encoded reference to the name that is being answered: the question with the client's upper and lower case letters, or the
    /// target of an alias.
    /// </summary>
    public ReadOnlySpan<byte> Name => _name;

    /// <summary>Gets the encoded target of the last alias, until it is followed; otherwise null.</summary>
    public byte[]? Alias { get; private set; }

    /// <summary>Gets or sets a value that indicates whether the reply waits for another server.</summary>
    public bool IsPending { get; set; }

    /// <summary>Gets the size that the client accepts.</summary>
    public int ClientSizeMax => _end + (_hasExtensions ? ExtensionsSize : 0);

    /// <summary>Gets the time to live of the last record.</summary>
    public uint TimeToLive { get; private set; }

    /// <summary>Gets the position of the data of the last record that was added.</summary>
    public int DataOffset { get; private set; }

    /// <summary>Gets a number for the client. If a reply is cut, it has the same instances each time that this client asks.</summary>
    public ulong Client { get; private set; }

    /// <summary>Gets or sets the result.</summary>
    public DnsResponseCode Code { get; set; }

    /// <summary>Gets or sets a value that indicates whether records that the client needs were left out.</summary>
    public bool IsCut { get; set; }

    /// <summary>Gets or sets a value that indicates whether the name belongs to this server.</summary>
    public bool IsOwn { get; set; }

    /// <summary>Gets a value that indicates whether the reply has a record in the first section, or had one that did not fit.</summary>
    public bool HasAnswers => _counts[(int)DnsSection.Answer] > 0 || IsCut;

    /// <summary>Begins the reply to a query.</summary>
    /// <param name="query">The query.</param>
    /// <param name="sizeMax">The largest size of the reply in bytes.</param>
    /// <param name="client">A number for the client.</param>
    public void Begin(in DnsQuery query, int sizeMax, ulong client)
    {
        Client = client;
        (Alias, IsPending, _aliases) = (null, false, 0);
        WritePointer(_name, DnsQuery.HeaderSize);
        (Code, IsCut, IsOwn) = (query.Error, false, false);
        (_hasExtensions, _wantsSignatures) = (query.HasExtensions, query.WantsSignatures);
        _flags = (ushort)(IsResponse | (query.Flags & RepeatedFlags));
        Array.Clear(_counts);
        BinaryPrimitives.WriteUInt16BigEndian(_buffer.Span, query.Id);
        query.Question.CopyTo(_buffer.Span[DnsQuery.HeaderSize..]);
        _start = _length = DnsQuery.HeaderSize + query.Question.Length;
        _counts[0] = query.Question.IsEmpty ? 0 : 1;
        _end = Math.Min(sizeMax, _buffer.Length) - (_hasExtensions ? ExtensionsSize : 0);
    }

    /// <summary>Removes all records after the aliases that were followed.</summary>
    public void Clear()
    {
        _length = _start;
        (IsCut, Alias) = (false, null);
        Array.Clear(_counts, 1, _counts.Length - 1);
        _counts[(int)DnsSection.Answer] = _aliases;
    }

    /// <summary>Adds a CNAME record with an encoded target name.</summary>
    public void AddAlias(uint timeToLive, byte[] target) =>
        Alias = TryAdd(DnsSection.Answer, Name, DnsRecordType.Alias, timeToLive, target) ? target : null;

    /// <summary>Makes the target of the last alias the name of the next records.</summary>
    public void FollowAlias()
    {
        WritePointer(_name, DataOffset);
        (Alias, _start) = (null, _length);
        _aliases++;
    }

    /// <summary>Copies a pending reply to a new buffer, so that the caller can reuse this instance.</summary>
    public DnsReply Detach()
    {
        IsPending = false;
        var copy = (DnsReply)MemberwiseClone();
        (copy._buffer, copy._counts, copy._name) = (new byte[ClientSizeMax], [.. _counts], [.. _name]);
        _buffer[.._length].CopyTo(copy._buffer);
        return copy;
    }

    /// <summary>Adds a record. Returns false if it does not fit.</summary>
    /// <param name="section">The section; the sections must be written in their order.</param>
    /// <param name="owner">The encoded name of the record.</param>
    /// <param name="type">The type.</param>
    /// <param name="timeToLive">The time to live in seconds.</param>
    /// <param name="data">The encoded data.</param>
    public bool TryAdd(DnsSection section, ReadOnlySpan<byte> owner, DnsRecordType type, uint timeToLive, ReadOnlySpan<byte> data)
    {
        if (_length + owner.Length + 10 + data.Length > _end)
        {
            IsCut |= section != DnsSection.Additional;
            return false;
        }

        owner.CopyTo(_buffer.Span[_length..]);
        _length += owner.Length;
        WriteFields(type, Internet, timeToLive, data.Length);
        (DataOffset, TimeToLive) = (_length, timeToLive);
        data.CopyTo(_buffer.Span[_length..]);
        _length += data.Length;
        _counts[(int)section]++;
        return true;
    }

    /// <summary>Completes the reply.</summary>
    public ReadOnlyMemory<byte> Finish()
    {
        if (_hasExtensions)
        {
            // The last record, because some clients do not read what follows it.
            _buffer.Span[_length++] = 0;
            WriteFields(
                DnsRecordType.Options, QuerySizeMax, ((uint)Code >> 4 << 24) | (_wantsSignatures ? 0x8000u : 0), dataLength: 0);
            _counts[(int)DnsSection.Additional]++;
        }

        var flags = _flags | (IsOwn ? IsAuthoritative : 0) | (IsCut ? IsTruncated : 0) | ((int)Code & 0xF);
        BinaryPrimitives.WriteUInt16BigEndian(_buffer.Span[2..], (ushort)flags);
        for (var section = 0; section < _counts.Length; section++)
        {
            BinaryPrimitives.WriteUInt16BigEndian(_buffer.Span[(4 + (2 * section))..], (ushort)_counts[section]);
        }

        return _buffer[.._length];
    }

    /// <summary>
    /// Writes a reference to a name at an earlier position of the message, which must be at most <see cref="PointerMax"/>.
    /// </summary>
    public static void WritePointer(Span<byte> target, int offset) =>
        BinaryPrimitives.WriteUInt16BigEndian(target, (ushort)(Pointer | offset));

    private void WriteFields(DnsRecordType type, ushort recordClass, uint timeToLive, int dataLength)
    {
        var fields = _buffer.Span[_length..];
        BinaryPrimitives.WriteUInt16BigEndian(fields, (ushort)type);
        BinaryPrimitives.WriteUInt16BigEndian(fields[2..], recordClass);
        BinaryPrimitives.WriteUInt32BigEndian(fields[4..], timeToLive);
        BinaryPrimitives.WriteUInt16BigEndian(fields[8..], (ushort)dataLength);
        _length += 10;
    }
}
