using System.Globalization;
using System.Text;

namespace Coordination.Api.V2;

/// <summary>
/// Reads parameters of a query, or of a body with the type <c>application/x-www-form-urlencoded</c>, with the errors of etcd.
/// </summary>
internal static class FormText
{
    private const int EscapeLength = 3;

    /// <summary>Adds the parameters of a text. The first value of a name counts.</summary>
    /// <exception cref="V2Exception">The text has an invalid escape.</exception>
    public static void Read(string text, Dictionary<string, string> parameters)
    {
        foreach (var pair in text.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = pair.Split('=', 2);
            parameters.TryAdd(Decode(parts[0], isForm: true), parts.Length > 1 ? Decode(parts[1], isForm: true) : string.Empty);
        }
    }

    /// <summary>Decodes a text with percent signs.</summary>
    /// <param name="text">The text.</param>
    /// <param name="isForm">Whether a plus stands for a space.</param>
    /// <exception cref="V2Exception">The text has an invalid escape.</exception>
    public static string Decode(string text, bool isForm)
    {
        if (text.AsSpan().IndexOfAny('%', '+') < 0)
        {
            return text;
        }

        var bytes = new List<byte>(text.Length);
        var encoded = Encoding.UTF8.GetBytes(text);
        for (var index = 0; index < encoded.Length; index++)
        {
            if (encoded[index] == '%')
            {
                bytes.Add(ReadEscape(encoded, index));
                index += EscapeLength - 1;
            }
            else
            {
                bytes.Add(isForm && encoded[index] == '+' ? (byte)' ' : encoded[index]);
            }
        }

        return Encoding.UTF8.GetString([.. bytes]);
    }

    private static byte ReadEscape(byte[] text, int start)
    {
        var escape = Encoding.UTF8.GetString(text, start, Math.Min(EscapeLength, text.Length - start));
        return escape.Length == EscapeLength
            && byte.TryParse(escape.AsSpan(1), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value)
                ? value
                : throw new V2Exception(V2Error.InvalidForm($"invalid URL escape \"{escape}\""));
    }
}
