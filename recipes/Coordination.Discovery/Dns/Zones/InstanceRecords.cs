using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Coordination.Discovery;

/// <summary>An instance in the form in which replies contain it. Immutable.</summary>
internal sealed class InstanceRecords
{
    private const int StringMax = 255;

    private InstanceRecords(ServiceInstance instance, IPAddress? address, byte[] target)
    {
        Address = address;
        AddressData = address?.GetAddressBytes();
        Target = target;
        Port = ToPort(instance.Port);
        Weight = Math.Max(instance.EffectiveWeight, 0);
        IsSplitOut = instance.IsSplitOut;
        IsDraining = instance.IsDraining;
        Zone = instance.Zone is { Length: > 0 } zone ? Encoding.UTF8.GetBytes(zone) : null;
        Tags = [.. instance.Tags.OfType<string>().Select(Encoding.UTF8.GetBytes)];
        Text = WriteText(instance.Metadata);
        Hash = HashOf(target, Port);
        TimeToLive = ServiceSettings.FindTimeToLive(instance.Metadata);
    }

    /// <summary>Gets the address; null if the instance has a host name.</summary>
    public IPAddress? Address { get; }

    /// <summary>Gets the data of an address record; null if the instance has a host name.</summary>
    public byte[]? AddressData { get; }

    /// <summary>Gets the encoded name that has the address: the host name, or one that contains the address.</summary>
    public byte[] Target { get; }

    /// <summary>Gets the port; 0 for none.</summary>
    public ushort Port { get; private set; }

    public int Weight { get; }

    /// <inheritdoc cref="ServiceInstance.IsSplitOut"/>
    public bool IsSplitOut { get; }

    /// <summary>Gets a hash of name and port, which is the same on all servers.</summary>
    public ulong Hash { get; private set; }

    public bool IsDraining { get; }

    public byte[]? Zone { get; }

    public byte[][] Tags { get; }

    /// <summary>Gets the data of a text record; empty if the instance has no metadata.</summary>
    public byte[] Text { get; }

    /// <summary>Gets the time to live that the instance wants for its service; null for the default.</summary>
    public uint? TimeToLive { get; }

    /// <summary>Gets the type of the address record; none for a host name.</summary>
    public DnsRecordType AddressType => Address?.AddressFamily switch
    {
        AddressFamily.InterNetwork => DnsRecordType.Address,
        AddressFamily.InterNetworkV6 => DnsRecordType.AddressV6,
        _ => DnsRecordType.None,
    };

    /// <summary>Returns the records of an instance; null if clients must not use it, or if its address is not valid in DNS.</summary>
    /// <param name="instance">The instance.</param>
    /// <param name="domain">The encoded domain of the server.</param>
    public static InstanceRecords? Find(ServiceInstance instance, ReadOnlySpan<byte> domain)
    {
        if (instance.Health >= InstanceHealth.Critical)
        {
            return null;
        }

        if (AddressNames.FindAddress(instance.Address) is { } address)
        {
            return new InstanceRecords(instance, address, AddressNames.Encode(address, domain));
        }

        return DnsName.Encode(instance.Address) is { } target ? new InstanceRecords(instance, null, target) : null;
    }

    /// <summary>Returns a copy with another port. It shares the tags and the text, which can be large.</summary>
    public InstanceRecords WithPort(int port)
    {
        var copy = (InstanceRecords)MemberwiseClone();
        copy.Port = ToPort(port);
        copy.Hash = HashOf(Target, copy.Port);
        return copy;
    }

    private static ushort ToPort(int port) => port is > 0 and <= ushort.MaxValue ? (ushort)port : (ushort)0;

    /// <summary>The hash FNV-1a.</summary>
    private static ulong HashOf(byte[] target, ushort port)
    {
        var hash = StableHash.FnvOffset;
        foreach (var part in target)
        {
            hash = (hash ^ part) * StableHash.FnvPrime;
        }

        return (hash ^ port) * StableHash.FnvPrime;
    }

    /// <summary>Returns the metadata as KEY=VALUE strings (RFC 1464), without those that are too long for one.</summary>
    private static byte[] WriteText(IReadOnlyDictionary<string, string> metadata)
    {
        using var data = new MemoryStream();
        foreach (var (key, value) in metadata.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            var text = Encoding.UTF8.GetBytes($"{key}={value}");
            if (text.Length <= StringMax && data.Length + text.Length < ushort.MaxValue)
            {
                data.WriteByte((byte)text.Length);
                data.Write(text);
            }
        }

        return data.ToArray();
    }
}
