using System.Globalization;

namespace Coordination.Server.Elastic;

/// <summary>A member and the peer URL at which it runs. It is sent as the hexadecimal id, a space, and the URL.</summary>
internal sealed record MemberLocation(ulong Member, string Address)
{
    /// <summary>The header with which a member identifies itself in its list of members.</summary>
    public const string Header = "X-Coordination-Member";

    /// <summary>Returns null for an invalid text.</summary>
    public static MemberLocation? Parse(string text) => text.Split(' ') is [var id, var address]
        && ulong.TryParse(id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var member) && member != 0
        && IsAddress(address) ? new MemberLocation(member, address) : null;

    public static bool IsAddress(string text) => Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https";

    public string ToText() => string.Create(CultureInfo.InvariantCulture, $"{Member:x} {Address}");
}
