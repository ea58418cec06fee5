using System.Globalization;

namespace Coordination.Proxy;

/// <summary>Converts host names to the form in which requests are compared with routes and certificates.</summary>
internal static class HostNames
{
    private const string Wildcard = "*.";

    /// <summary>The beginning of an international label in ASCII (RFC 5890, section 2.3.2.1).</summary>
    public const string AsciiPrefix = "xn--";

    private static readonly IdnMapping Mapping = new();

    /// <summary>
    /// Returns a declared host as ASP.NET Core has it for requests: in lower case, with international names in Unicode, without the final
    /// dot.
    /// </summary>
    /// <param name="text">The host, in Unicode or ASCII (<c>xn--</c>), optionally with a leading wildcard and a port.</param>
    /// <returns>Null if it is no host name.</returns>
    public static string? Find(string? text)
    {
        var (name, port) = Split(text ?? string.Empty);
        var wildcard = name.StartsWith(Wildcard, StringComparison.Ordinal) ? Wildcard : string.Empty;
        name = name[wildcard.Length..];
        name = name.EndsWith('.') ? name[..^1] : name;
        try
        {
            var ascii = ToAscii(name.ToLowerInvariant());
            return DeclarationCheck.IsHost($"{wildcard}{ascii}{port}") ? $"{wildcard}{ToUnicode(ascii)}{port}" : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Decodes the international labels of a request's host. ASP.NET Core only recognizes them in lower case.</summary>
    public static string Decode(string name) => !name.Contains(AsciiPrefix, StringComparison.OrdinalIgnoreCase)
        ? name
        : string.Join('.', name.Split('.').Select(static label => Find(label) ?? label));

    /// <summary>Returns the same host with the final dot, with which clients can mark a full name.</summary>
    public static string WithFinalDot(string host)
    {
        var (name, port) = Split(host);
        return $"{name}.{port}";
    }

    /// <summary>Returns whether a host is one of <see cref="WithFinalDot"/>.</summary>
    public static bool HasFinalDot(string host) => Split(host).Name.EndsWith('.');

    /// <summary>Returns an international name in ASCII, as certificates have it.</summary>
    /// <exception cref="ArgumentException">It is no host name.</exception>
    public static string ToAscii(string name) => name.All(char.IsAscii) ? name : Mapping.GetAscii(name);

    /// <summary>Returns whether a declared host matches a name. Its port is ignored.</summary>
    public static bool Matches(string declared, string name) => Split(declared).Name switch
    {
        ['*', ..] wildcard => name.AsSpan().EndsWith(wildcard.AsSpan(1), StringComparison.OrdinalIgnoreCase),
        var exact => name.Equals(exact, StringComparison.OrdinalIgnoreCase),
    };

    /// <summary>Returns whether two declared hosts match a common name.</summary>
    public static bool Overlap(string left, string right) => Matches(left, Split(right).Name) || Matches(right, Split(left).Name);

    /// <summary>Returns whether the outer host pattern covers the inner pattern, including its port.</summary>
    public static bool Includes(string outer, string inner) =>
        Matches(outer, Split(inner).Name) && (Split(outer).Port is "" or ":*" || Split(outer).Port == Split(inner).Port);

    private static string ToUnicode(string name) =>
        name.Contains(AsciiPrefix, StringComparison.Ordinal) ? Mapping.GetUnicode(name) : name;

    private static (string Name, string Port) Split(string host) =>
        host.IndexOf(':', StringComparison.Ordinal) is >= 0 and var colon ? (host[..colon], host[colon..]) : (host, string.Empty);
}
