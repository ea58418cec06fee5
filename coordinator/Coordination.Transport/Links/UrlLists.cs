using System.Text.RegularExpressions;

namespace Coordination.Transport.Links;

/// <summary>
/// Reads lists of URLs as etcd does. A URL has a scheme, a host and a port, or names the file of a unix socket. The methods return null, or
/// the end of an error message that begins with the setting: "must be ...".
/// </summary>
public static partial class UrlLists
{
    /// <summary>Reads URLs between commas.</summary>
    public static string? Parse(string list, out IReadOnlyList<Uri> value)
    {
        List<Uri> urls = [];
        value = urls;
        foreach (var text in list.Split(',', StringSplitOptions.TrimEntries))
        {
            if (FindProblem(text) is { } problem)
            {
                return problem;
            }

            urls.Add(new Uri(text));
        }

        return null;
    }

    /// <summary>
    /// Reads <c>name=url</c> between commas. A member with several URLs stands several times. The name can be empty, as <c>member add</c>
    /// prints it for members that have not started.
    /// </summary>
    public static string? ParseMembers(string list, out IReadOnlyDictionary<string, IReadOnlyList<Uri>> value)
    {
        Dictionary<string, IReadOnlyList<Uri>> members = [];
        value = members;
        foreach (var pair in list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = pair.Split('=', 2);
            if (parts.Length != 2)
            {
                return $"must be a list such as name=http://10.0.0.1:2380 between commas; '{pair}' is not of that form";
            }

            if (FindProblem(parts[1]) is { } problem)
            {
                return problem;
            }

            members[parts[0]] = [.. members.GetValueOrDefault(parts[0], []), new Uri(parts[1])];
        }

        return null;
    }

    private static string? FindProblem(string text) => text.Split("://")[0] switch
    {
        "http" or "https" => FindHttpProblem(text),
        "unix" or "unixs" => FindSocketProblem(text),
        _ => $"must be of the form http://host:port, https://host:port or unix:///path; '{text}' is not",
    };

    private static string? FindHttpProblem(string text) =>
        HttpForm().IsMatch(text) && Uri.TryCreate(text, UriKind.Absolute, out _)
            ? null
            : $"must be of the form http://host:port; '{text}' is not";

    private static string? FindSocketProblem(string text)
    {
        if (!SocketForm().IsMatch(text) || !Uri.TryCreate(text, UriKind.Absolute, out var url))
        {
            return $"must name the file of a unix socket, such as unix:///run/coordinator.sock; '{text}' does not";
        }

        try
        {
            UnixSocketUrl.FindEndPoint(url);
            return null;
        }
        catch (ArgumentOutOfRangeException)
        {
            return $"must name a file with a shorter path, since the system limits the paths of sockets; '{text}' is too long";
        }
    }

    [GeneratedRegex(@"^https?://(\[[0-9a-fA-F:.]+\]|[^\s/?#@:\[\]]+):[0-9]{1,5}$")]
    private static partial Regex HttpForm();

    [GeneratedRegex(@"^unixs?://[^\s%?#]+$")]
    private static partial Regex SocketForm();
}
