namespace Coordination.Programs;

/// <summary>Compares labels as DNS does. Dictionaries can be searched with the bytes of a message.</summary>
internal sealed class DnsLabelComparer : IEqualityComparer<byte[]>, IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
{
    public static DnsLabelComparer Instance { get; } = new();

    /// <inheritdoc/>
    public bool Equals(byte[]? left, byte[]? right) => DnsName.AreSame(left, right);

    /// <inheritdoc/>
    public bool Equals(ReadOnlySpan<byte> alternate, byte[] other) => DnsName.AreSame(alternate, other);

    /// <inheritdoc/>
    public int GetHashCode(byte[] label) => GetHashCode(label.AsSpan());

    /// <inheritdoc/>
    public int GetHashCode(ReadOnlySpan<byte> alternate)
    {
        var hash = new HashCode();
        foreach (var character in alternate)
        {
            hash.Add(DnsName.Lower(character));
        }

        return hash.ToHashCode();
    }

    /// <inheritdoc/>
    public byte[] Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();
}
