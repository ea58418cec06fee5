using System.Text;

namespace Coordination.Programs;

/// <summary>The labels of an encoded name that <see cref="DnsQueryReader"/> has checked, without the empty one at the end.</summary>
internal readonly ref struct DnsLabels
{
    /// <summary>The maximum number of labels, since each has at least two bytes.</summary>
    public const int CountMax = DnsName.SizeMax / 2;

    private readonly ReadOnlySpan<byte> _name;
    private readonly ReadOnlySpan<byte> _starts;

    /// <param name="name">The encoded name.</param>
    /// <param name="starts">Receives the positions of the labels; at least <see cref="CountMax"/> bytes.</param>
    public DnsLabels(ReadOnlySpan<byte> name, Span<byte> starts)
    {
        var count = 0;
        for (var place = 0; name[place] != 0; place += 1 + name[place])
        {
            starts[count++] = (byte)place;
        }

        _name = name;
        _starts = starts[..count];
    }

    private DnsLabels(ReadOnlySpan<byte> name, ReadOnlySpan<byte> starts)
    {
        _name = name;
        _starts = starts;
    }

    public int Count => _starts.Length;

    /// <summary>Gets a label, counted from the left.</summary>
    public ReadOnlySpan<byte> this[int index] => _name.Slice(_starts[index] + 1, _name[_starts[index]]);

    /// <summary>Gets the last label.</summary>
    public ReadOnlySpan<byte> Last => this[Count - 1];

    /// <summary>Returns the position of a label in the name; for the number of labels, that of the empty one at the end.</summary>
    public int StartOf(int index) => index < Count ? _starts[index] : _name.Length - 1;

    /// <summary>Returns the labels in a range.</summary>
    public DnsLabels Slice(int start, int length) => new(_name, _starts.Slice(start, length));

    /// <summary>Returns the number of labels before a domain; -1 if the name is not in it.</summary>
    /// <param name="domain">The encoded name of the domain.</param>
    public int CountBefore(ReadOnlySpan<byte> domain)
    {
        var start = _name.Length - domain.Length;
        if (start < 0 || !DnsName.AreSame(_name[start..], domain))
        {
            return -1;
        }

        // The same bytes can also be the end of a longer label.
        return start == _name.Length - 1 ? Count : _starts.IndexOf((byte)start);
    }

    /// <summary>Returns whether a label starts with an underscore, as names of protocols do (RFC 2782).</summary>
    public bool IsProtocol(int index) => this[index].StartsWith("_"u8);

    /// <summary>Returns the labels with dots between them.</summary>
    public string ToText() => Count == 0 ? "" : (Count == 1 ? "" : Slice(0, Count - 1).ToText() + ".") + Encoding.UTF8.GetString(Last);
}
