using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>Reads the claims of a token as text.</summary>
internal static class TokenClaims
{
    /// <summary>Returns the values of a claim; none if it is missing.</summary>
    /// <param name="claims">The payload of the token.</param>
    /// <param name="name">The name of a claim, or a path such as <c>realm_access.roles</c>.</param>
    public static IEnumerable<string> Find(JsonElement claims, string name) => FindValue(claims, name) switch
    {
        null => [],
        { ValueKind: JsonValueKind.Array } list => list.EnumerateArray().Select(FindText).OfType<string>(),

        // Scopes are one text with spaces (RFC 8693, section 4.2).
        { ValueKind: JsonValueKind.String } scopes when name is "scope" or "scp" =>
            scopes.GetString()!.Split(' ', StringSplitOptions.RemoveEmptyEntries),
        { } single => FindText(single) is { } text ? [text] : [],
    };

    /// <summary>The longest name takes precedence at each level, because names such as <c>kubernetes.io</c> have dots too.</summary>
    private static JsonElement? FindValue(JsonElement parent, string name)
    {
        for (var end = name.Length; end > 0 && parent.ValueKind == JsonValueKind.Object; end = name.LastIndexOf('.', end - 1))
        {
            if (parent.TryGetProperty(name.AsSpan(0, end), out var child))
            {
                return end == name.Length ? child : FindValue(child, name[(end + 1)..]);
            }
        }

        return null;
    }

    private static string? FindText(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString(),
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        _ => null,
    };
}
