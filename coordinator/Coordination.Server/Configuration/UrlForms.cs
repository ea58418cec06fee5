using System.Net;
using Coordination.Transport.Links;

namespace Coordination.Server.Configuration;

/// <summary>The forms of settings with URLs.</summary>
internal static class UrlForms
{
    /// <summary>URLs of other machines or of this one, under any name.</summary>
    public static SettingForm<IReadOnlyList<Uri>> Advertised { get; } = new(ParseAdvertised, Write);

    /// <summary>URLs to listen on: addresses of this machine, localhost, or unix sockets.</summary>
    public static SettingForm<IReadOnlyList<Uri>> Listened { get; } = new(ParseListened, Write);

    /// <summary>URLs to listen on, or none.</summary>
    public static SettingForm<IReadOnlyList<Uri>> ListenedOrNone { get; } = new(ParseListenedOrNone, Write);

    /// <summary>Members and their URLs.</summary>
    public static SettingForm<IReadOnlyDictionary<string, IReadOnlyList<Uri>>> Members { get; } = new(
        ParseMembers,
        static members => string.Join(
            ',', members.SelectMany(static member => member.Value, static (member, url) => $"{member.Key}={url.OriginalString}")));

    private static string? ParseAdvertised(GivenSetting given, out IReadOnlyList<Uri> value) => UrlLists.Parse(given.Text, out value);

    private static string? ParseListened(GivenSetting given, out IReadOnlyList<Uri> value)
    {
        if (ParseAdvertised(given, out value) is { } problem)
        {
            return problem;
        }

        foreach (var url in value)
        {
            if (!UrlScheme.IsSocket(url) && url.Host != "localhost" && !IPAddress.TryParse(url.DnsSafeHost, out _))
            {
                return $"must name an IP address or localhost to listen on, not '{url.Host}'";
            }
        }

        return null;
    }

    private static string? ParseListenedOrNone(GivenSetting given, out IReadOnlyList<Uri> value)
    {
        value = [];
        return given.Text.Length == 0 ? null : ParseListened(given, out value);
    }

    private static string? ParseMembers(GivenSetting given, out IReadOnlyDictionary<string, IReadOnlyList<Uri>> value) =>
        UrlLists.ParseMembers(given.Text, out value);

    private static string Write(IReadOnlyList<Uri> urls) => string.Join(',', urls.Select(static url => url.OriginalString));
}
