namespace Coordination.Discovery;

/// <summary>
/// What the labels before <c>service</c> ask for: a service, and tags that its instances must have. Four forms are known:
/// <c>TAG.NAME</c> with any number of tags, <c>_NAME._tcp</c> and <c>_NAME._TAG</c> (RFC 2782), and <c>_PORT._tcp</c> before one of the
/// first form. A tag with dots, such as <c>v1.2</c>, has several labels.
/// </summary>
internal readonly ref struct ServiceName
{
    private const int Different = -1;
    private const int Longer = -2;

    private readonly DnsLabels _tags;
    private readonly ReadOnlySpan<byte> _protocol;
    private readonly ReadOnlySpan<byte> _zone;

    /// <param name="labels">The labels before <c>service</c>; at least one.</param>
    /// <param name="zone">The zone of the instances; empty for all.</param>
    public ServiceName(DnsLabels labels, ReadOnlySpan<byte> zone)
    {
        _zone = zone;
        var protocols = labels.Count == 1 || !labels.IsProtocol(0) ? 0 : labels.IsProtocol(1) ? 2 : 1;
        if (protocols == labels.Count)
        {
            Service = labels[0][1..];
            _protocol = DnsName.AreSame(labels[1], "_tcp"u8) ? default : labels[1][1..];
            return;
        }

        Service = labels.Last;
        _tags = labels.Slice(protocols, labels.Count - protocols - 1);
        HasPortName = protocols == 2;
        PortName = HasPortName ? labels[0][1..] : default;
        IsIncomplete = protocols == 1;
    }

    /// <summary>Gets the name of the service.</summary>
    public ReadOnlySpan<byte> Service { get; }

    /// <summary>Gets a value that indicates whether the name starts with that of a port. It has only SRV records.</summary>
    public bool HasPortName { get; }

    /// <summary>Gets the name of the port, without its underscore.</summary>
    public ReadOnlySpan<byte> PortName { get; }

    /// <summary>Gets a value that indicates whether the name is the end of one with a port, and has no records itself.</summary>
    public bool IsIncomplete { get; }

    /// <summary>Returns whether the name includes an instance of the service.</summary>
    public bool Includes(InstanceRecords instance) =>
        IsInZone(instance) && HasTags(instance, orTheirEnd: false) && (_protocol.IsEmpty || HasTag(instance, _protocol));

    /// <summary>Returns whether the name is the end of one that includes an instance. Some resolvers ask for it first.</summary>
    public bool EndsNameOf(InstanceRecords instance) => _tags.Count > 0 && IsInZone(instance) && HasTags(instance, orTheirEnd: true);

    private bool IsInZone(InstanceRecords instance) => _zone.IsEmpty || DnsName.AreSame(instance.Zone, _zone);

    /// <summary>Returns whether the labels can be divided into tags of the instance. Each position is tried once, from the right.</summary>
    private bool HasTags(InstanceRecords instance, bool orTheirEnd)
    {
        var ends = UInt128.One << _tags.Count;
        for (var end = _tags.Count; end > 0; end--)
        {
            for (var tag = 0; tag < instance.Tags.Length && UInt128.IsOddInteger(ends >> end); tag++)
            {
                var start = FindStart(instance.Tags[tag], end);
                if (start >= 0 || (start == Longer && orTheirEnd))
                {
                    ends |= UInt128.One << Math.Max(start, 0);
                }
            }
        }

        return UInt128.IsOddInteger(ends);
    }

    /// <summary>Returns the first label of a tag that ends before a position, or <see cref="Longer"/> if the name lacks it.</summary>
    private int FindStart(ReadOnlySpan<byte> tag, int end)
    {
        for (var start = end - 1; start >= 0; start--)
        {
            var rest = tag.Length - _tags[start].Length;
            if (rest < 0 || !DnsName.AreSame(tag[rest..], _tags[start]) || (rest > 0 && tag[rest - 1] != '.'))
            {
                return Different;
            }

            if (rest == 0)
            {
                return start;
            }

            tag = tag[..(rest - 1)];
        }

        return Longer;
    }

    private static bool HasTag(InstanceRecords instance, ReadOnlySpan<byte> tag)
    {
        foreach (var one in instance.Tags)
        {
            if (DnsName.AreSame(one, tag))
            {
                return true;
            }
        }

        return false;
    }
}
