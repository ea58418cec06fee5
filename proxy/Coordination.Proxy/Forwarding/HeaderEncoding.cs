using System.Buffers;
using System.Text;

namespace Coordination.Proxy;

/// <summary>
/// UTF-8 for the values of headers, without losses: bytes that are not valid UTF-8, such as those of Latin-1, become lone surrogates from
/// U+DC80 to U+DCFF, and the same bytes again. HTTP allows any of them (RFC 9110, section 5.5). Control characters are
/// decoded as spaces, because Kestrel refuses a response that has one. Thread-safe.
/// </summary>
internal sealed unsafe class HeaderEncoding : Encoding
{
    private const char EscapedMin = '\uDC80';
    private const char EscapedMax = '\uDCFF';
    private const char EscapeBase = '\uDC00';
    private const int BytesPerCharMax = 3;

    private HeaderEncoding()
    {
    }

    public static HeaderEncoding Instance { get; } = new();

    /// <inheritdoc/>
    public override int GetMaxByteCount(int charCount) => charCount * BytesPerCharMax;

    /// <inheritdoc/>
    public override int GetMaxCharCount(int byteCount) => byteCount;

    /// <inheritdoc/>
    public override int GetCharCount(byte* bytes, int count) => Decode(new ReadOnlySpan<byte>(bytes, count), [], isCounted: true);

    /// <inheritdoc/>
    public override int GetCharCount(byte[] bytes, int index, int count) => Decode(bytes.AsSpan(index, count), [], isCounted: true);

    /// <inheritdoc/>
    public override int GetChars(byte* bytes, int byteCount, char* chars, int charCount) =>
        Decode(new ReadOnlySpan<byte>(bytes, byteCount), new Span<char>(chars, charCount), isCounted: false);

    /// <inheritdoc/>
    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex) =>
        Decode(bytes.AsSpan(byteIndex, byteCount), chars.AsSpan(charIndex), isCounted: false);

    /// <inheritdoc/>
    public override int GetByteCount(char* chars, int count) => Encode(new ReadOnlySpan<char>(chars, count), [], isCounted: true);

    /// <inheritdoc/>
    public override int GetByteCount(char[] chars, int index, int count) => Encode(chars.AsSpan(index, count), [], isCounted: true);

    /// <inheritdoc/>
    public override int GetBytes(char* chars, int charCount, byte* bytes, int byteCount) =>
        Encode(new ReadOnlySpan<char>(chars, charCount), new Span<byte>(bytes, byteCount), isCounted: false);

    /// <inheritdoc/>
    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        Encode(chars.AsSpan(charIndex, charCount), bytes.AsSpan(byteIndex), isCounted: false);

    /// <inheritdoc/>
    public override int GetByteCount(string s) => Ascii.IsValid(s) ? s.Length : Encode(s, [], isCounted: true);

    /// <inheritdoc/>
    public override int GetBytes(ReadOnlySpan<char> chars, Span<byte> bytes) =>
        Ascii.FromUtf16(chars, bytes, out var written) == OperationStatus.Done ? written : Encode(chars, bytes, isCounted: false);

    private static int Decode(ReadOnlySpan<byte> bytes, Span<char> chars, bool isCounted)
    {
        if (!bytes.ContainsAnyExceptInRange((byte)' ', (byte)'~'))
        {
            return isCounted ? bytes.Length : Latin1.GetChars(bytes, chars);
        }

        var length = 0;
        Span<char> one = stackalloc char[2];
        while (bytes.Length > 0)
        {
            var isValid = Rune.DecodeFromUtf8(bytes, out var rune, out var consumed) == OperationStatus.Done;
            if (!isValid)
            {
                // A valid sequence can begin at the next byte.
                consumed = 1;
                one[0] = (char)(EscapeBase + bytes[0]);
            }

            // Line breaks and the zero byte stay, since the parsers look for them in the decoded text.
            rune = rune.Value is (> 0 and < ' ' and not ('\t' or '\r' or '\n')) or 0x7F ? new Rune(' ') : rune;
            var written = isValid ? rune.EncodeToUtf16(one) : 1;
            if (!isCounted)
            {
                one[..written].CopyTo(chars[length..]);
            }

            length += written;
            bytes = bytes[consumed..];
        }

        return length;
    }

    private static int Encode(ReadOnlySpan<char> chars, Span<byte> bytes, bool isCounted)
    {
        if (Ascii.IsValid(chars))
        {
            return isCounted ? chars.Length : Latin1.GetBytes(chars, bytes);
        }

        var length = 0;
        Span<byte> one = stackalloc byte[4];
        while (chars.Length > 0)
        {
            var isValid = Rune.DecodeFromUtf16(chars, out var rune, out var consumed) == OperationStatus.Done;
            var written = 1;
            if (!isValid && chars[0] is >= EscapedMin and <= EscapedMax)
            {
                one[0] = (byte)(chars[0] - EscapeBase);
            }
            else
            {
                // Other lone surrogates, which no decoder creates, become U+FFFD.
                written = rune.EncodeToUtf8(one);
            }

            if (!isCounted)
            {
                one[..written].CopyTo(bytes[length..]);
            }

            length += written;
            chars = chars[consumed..];
        }

        return length;
    }
}
