namespace Coordination.Client;

/// <summary>
/// Reads the addresses of servers as <c>etcdctl --endpoints</c> takes them: <c>host:port</c>, URLs with http or https, and unix sockets,
/// one or several with commas in between.
/// </summary>
internal static class EndpointAddress
{
    private const string SchemeEnd = "://";

    private const string WhatToWrite =
        "Write host:port, such as 127.0.0.1:2379 or [::1]:2379, or a URL that begins with http://, https:// or unix://.";

    /// <summary>Returns the addresses in a text, and adds an error for each part that is not an address.</summary>
    /// <param name="text">One address, or several with commas in between.</param>
    /// <param name="hasTls">Whether an address without a scheme is called with TLS.</param>
    /// <param name="errors">Gets the errors.</param>
    public static IEnumerable<Uri> Read(string text, bool hasTls, List<string> errors)
    {
        var parts = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (HasSplitPassword(parts))
        {
            errors.Add($"{nameof(CoordinationClientOptions.Endpoints)} has a password with ',', '/', '?' or '#'. "
                + "Write them as %2C, %2F, %3F and %23.");
            yield break;
        }

        foreach (var part in parts.Length == 0 ? [text] : parts)
        {
            if (TryRead(part, hasTls, out var address) is { } reason)
            {
                errors.Add($"{nameof(CoordinationClientOptions.Endpoints)} has '{WithoutUser(part)}', {reason}. {WhatToWrite}");
            }
            else if (address is not null)
            {
                yield return address;
            }
        }
    }

    /// <summary>
    /// Returns the user in the first address of a text that has one, such as <c>https://alice:secret@example.org:2379</c>.
    /// </summary>
    public static (string Name, string Password)? FindUser(string text)
    {
        foreach (var part in text.Split(',', StringSplitOptions.TrimEntries))
        {
            var start = part.IndexOf(SchemeEnd, StringComparison.Ordinal);
            var server = (start < 0 ? part : part[(start + SchemeEnd.Length)..]).Split('/', '?', '#')[0];
            if (server.LastIndexOf('@') is > 0 and var end && server[..end].Split(':', 2) is [{ Length: > 0 } name, var password])
            {
                return (Uri.UnescapeDataString(name), Uri.UnescapeDataString(password));
            }
        }

        return null;
    }

    /// <summary>Returns an address without its user, password and CA, for messages.</summary>
    public static string WithoutUser(string address)
    {
        address = address.Split(EndpointAuthority.Mark)[0];
        var start = address.IndexOf(SchemeEnd, StringComparison.Ordinal) is >= 0 and var scheme ? scheme + SchemeEnd.Length : 0;
        var end = address.LastIndexOf('@');
        return end > start && address.AsSpan(start..end).Contains(':') ? address.Remove(start, end + 1 - start) : address;
    }

    /// <summary>Returns whether calls to an address cross the network without TLS.</summary>
    public static bool IsPlain(Uri address) => address.IsAbsoluteUri && address.Scheme == Uri.UriSchemeHttp;

    /// <summary>Returns the file of a unix socket; null for an address of the network.</summary>
    public static string? FindSocketFile(Uri address) =>
        address.Scheme is "unix" or "unixs"
            ? Uri.UnescapeDataString(address.OriginalString[(address.Scheme.Length + SchemeEnd.Length)..])
            : null;

    /// <summary>Returns the name of the server for metrics and traces: its host, or the file of its socket.</summary>
    public static string NameOf(Uri address) => FindSocketFile(address) ?? address.Host;

    /// <summary>Returns whether a separator has ended an address within its password. No message may show those parts.</summary>
    private static bool HasSplitPassword(string[] parts)
    {
        for (var i = 0; i < parts.Length; i++)
        {
            var (start, end) = (parts[i].IndexOf(SchemeEnd, StringComparison.Ordinal), parts[i].LastIndexOf('@'));
            if (end <= start || parts[i].StartsWith("unix", StringComparison.OrdinalIgnoreCase))
            {
                continue;
            }

            var user = parts[i][(start < 0 ? 0 : start + SchemeEnd.Length)..end];
            if (user.Contains(':', StringComparison.Ordinal) ? user.IndexOfAny(['/', '?', '#']) >= 0 : start < 0 && i > 0)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the error of an invalid address, otherwise null.</summary>
    private static string? TryRead(string text, bool hasTls, out Uri? address)
    {
        address = null;
        var schemeLength = text.IndexOf(SchemeEnd, StringComparison.Ordinal);
        var scheme = schemeLength < 0 ? (hasTls ? Uri.UriSchemeHttps : Uri.UriSchemeHttp) : text[..schemeLength].ToLowerInvariant();
        var rest = schemeLength < 0 ? text : text[(schemeLength + SchemeEnd.Length)..];
        if (scheme is "unix" or "unixs")
        {
            var hasFile = rest.Length > 0 && Uri.TryCreate($"{scheme}{SchemeEnd}{rest}", UriKind.Absolute, out address);
            return hasFile ? null : "which names no file";
        }

        if (scheme != Uri.UriSchemeHttp && scheme != Uri.UriSchemeHttps)
        {
            return $"whose scheme '{scheme}' is unknown";
        }

        // Without a path, which servers ignore, and without a user name or password, which would get into logs.
        var server = rest.Split('/', '?', '#')[0];
        server = server[(server.LastIndexOf('@') + 1)..];

        // As in Go, an empty host is this machine.
        server = server.StartsWith(':') && !server.StartsWith("::", StringComparison.Ordinal) ? $"localhost{server}" : server;
        if (!Uri.TryCreate($"{scheme}{SchemeEnd}{server}", UriKind.Absolute, out address) || address.Host.Length == 0)
        {
            return "which is not a server address";
        }

        if (schemeLength < 0 && address.IsDefaultPort && !server.EndsWith($":{address.Port}", StringComparison.Ordinal))
        {
            return "which has no port";
        }

        return address.Port == 0 ? "whose port is 0" : null;
    }
}
