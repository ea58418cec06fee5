using System.Text.RegularExpressions;

namespace Coordination.Proxy;

/// <summary>Reads headers from metadata: <c>name=value; name=value</c>. A value can contain <c>\;</c> for a semicolon.</summary>
internal static partial class HeaderList
{
    /// <summary>Parameters of header values, which look like further pairs.</summary>
    private static readonly Dictionary<string, string[]> Parameters = new(StringComparer.OrdinalIgnoreCase)
    {
        ["Accept"] = ["q"],
        ["Accept-Encoding"] = ["q"],
        ["Accept-Language"] = ["q"],
        ["Alt-Svc"] = ["ma", "persist"],
        ["Content-Disposition"] = ["name", "filename", "filename*"],
        ["Content-Type"] = ["charset", "boundary"],
        ["Link"] = ["rel", "as", "type"],
        ["Set-Cookie"] = ["Path", "Domain", "Max-Age", "SameSite"],
        ["Strict-Transport-Security"] = ["max-age"],
        ["X-XSS-Protection"] = ["mode", "report"],
    };

    /// <summary>Returns the headers; null if the text is no list of different ones.</summary>
    /// <param name="text">The text.</param>
    /// <param name="hasParameters">Whether a part that is no pair, or is a known parameter, continues the value before it.</param>
    public static Dictionary<string, string>? Find(string text, bool hasParameters)
    {
        Dictionary<string, string> headers = new(StringComparer.OrdinalIgnoreCase);
        string? last = null;
        foreach (var part in Separator().Split(text).Select(static part => part.Replace(@"\;", ";", StringComparison.Ordinal).Trim()))
        {
            if (part.Length == 0)
            {
                continue;
            }

            var pair = part.Split('=', 2, StringSplitOptions.TrimEntries);
            if (hasParameters && last is not null && Continues(last, pair))
            {
                headers[last] += $"; {part}";
            }
            else if (pair is [{ Length: > 0 } name, var value] && headers.TryAdd(name, value))
            {
                last = name;
            }
            else
            {
                return null;
            }
        }

        return headers;
    }

    private static bool Continues(string header, string[] pair) => pair is not [var name, _] || !DeclarationCheck.IsToken(name)
        || Parameters.GetValueOrDefault(header, []).Contains(name, StringComparer.OrdinalIgnoreCase);

    [GeneratedRegex(@"(?<!\\);")]
    private static partial Regex Separator();
}
