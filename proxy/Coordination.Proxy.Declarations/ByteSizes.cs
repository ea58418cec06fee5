using System.Globalization;

namespace Coordination.Proxy;

/// <summary>Parses sizes such as <c>2048</c>, <c>32KB</c> and <c>1MB</c>.</summary>
internal static class ByteSizes
{
    public const string Problem = "is not a size from 1KB to 16MB, such as '32KB' or '65536'";

    private const int Kilobyte = 1024;
    private const int Min = Kilobyte;
    private const int Max = 16 * Kilobyte * Kilobyte;

    private static readonly (string Unit, int Length)[] Units =
        [("KB", Kilobyte), ("MB", Kilobyte * Kilobyte), ("GB", Kilobyte * Kilobyte * Kilobyte), (string.Empty, 1)];

    /// <summary>Returns the number of bytes; null if the text is invalid or the size out of range.</summary>
    public static int? Find(string text) => FindAny(text) is >= Min and <= Max and var size ? (int)size : null;

    /// <summary>Returns the number of bytes, of any size; null if the text is invalid.</summary>
    public static long? FindAny(string text)
    {
        var (unit, length) = Units.First(unit => text.EndsWith(unit.Unit, StringComparison.OrdinalIgnoreCase));
        return long.TryParse(text.AsSpan(0, text.Length - unit.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            && count <= long.MaxValue / length
            ? count * length
            : null;
    }
}
