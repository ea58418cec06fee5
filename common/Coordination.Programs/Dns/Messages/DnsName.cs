using System.Text;

namespace Coordination.Programs;

/// <summary>
/// Encodes and compares domain names. An encoded name is a list of labels with their lengths, and ends with an empty one.
/// </summary>
internal static class DnsName
{
    public const int LabelMax = 63;
    public const int SizeMax = 255;

    /// <summary>Encodes a host or domain name; null if it is not valid in DNS.</summary>
    public static byte[]? Encode(string name)
    {
        var labels = name.TrimEnd('.').Split('.');
        return Ascii.IsValid(name) && Array.TrueForAll(labels, label => label.Length is > 0 and <= LabelMax)
            && labels.Sum(label => label.Length + 1) < SizeMax
            ? Join([.. labels.Select(Encoding.ASCII.GetBytes)], [0])
            : null;
    }

    /// <summary>Encodes a name from its first labels and the encoded rest.</summary>
    public static byte[] Join(ReadOnlySpan<byte[]> labels, ReadOnlySpan<byte> rest)
    {
        using var encoded = new MemoryStream();
        foreach (var label in labels)
        {
            encoded.WriteByte((byte)label.Length);
            encoded.Write(label);
        }

        encoded.Write(rest);
        return encoded.ToArray();
    }

    /// <summary>Returns whether two labels or encoded names are the same. Only ASCII letters have two cases (RFC 4343).</summary>
    public static bool AreSame(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        if (left.Length != right.Length)
        {
            return false;
        }

        for (var place = 0; place < left.Length; place++)
        {
            if (Lower(left[place]) != Lower(right[place]))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns an ASCII letter in lower case, and any other byte unchanged. Lengths of labels are below the letters.</summary>
    public static byte Lower(byte character) => character is >= (byte)'A' and <= (byte)'Z' ? (byte)(character | 0x20) : character;
}
