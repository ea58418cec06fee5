using System.Globalization;
using System.Text;

namespace Coordination.Ctl.CommandLine;

/// <summary>Quotes text as Go's %q does.</summary>
internal static class GoText
{
    private const string Escapes = "\a\b\f\n\r\t\v";
    private const string EscapeLetters = "abfnrtv";

    public static string Quote(string text) => Quote(Encoding.UTF8.GetBytes(text));

    public static string Quote(ReadOnlySpan<byte> bytes)
    {
        var quoted = new StringBuilder("\"");
        while (bytes.Length > 0)
        {
            if (Rune.DecodeFromUtf8(bytes, out var rune, out var length) != System.Buffers.OperationStatus.Done)
            {
                quoted.Append(CultureInfo.InvariantCulture, $"\\x{bytes[0]:x2}");
                bytes = bytes[1..];
                continue;
            }

            bytes = bytes[length..];
            Append(quoted, rune);
        }

        return quoted.Append('"').ToString();
    }

    private static void Append(StringBuilder quoted, Rune rune)
    {
        if (rune.Value is '"' or '\\')
        {
            quoted.Append('\\').Append((char)rune.Value);
        }
        else if (rune.IsBmp && Escapes.IndexOf((char)rune.Value, StringComparison.Ordinal) is >= 0 and var index)
        {
            quoted.Append('\\').Append(EscapeLetters[index]);
        }
        else if (rune.Value == ' ' || IsPrintable(rune))
        {
            quoted.Append(rune);
        }
        else
        {
            quoted.Append(rune.Value switch
            {
                < 0x80 => string.Create(CultureInfo.InvariantCulture, $"\\x{rune.Value:x2}"),
                <= 0xffff => string.Create(CultureInfo.InvariantCulture, $"\\u{rune.Value:x4}"),
                _ => string.Create(CultureInfo.InvariantCulture, $"\\U{rune.Value:x8}"),
            });
        }
    }

    private static bool IsPrintable(Rune rune) => Rune.GetUnicodeCategory(rune) is not (
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.Surrogate or UnicodeCategory.PrivateUse
        or UnicodeCategory.OtherNotAssigned or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator
        or UnicodeCategory.SpaceSeparator);
}
