using System.Net;
using System.Net.Sockets;

namespace Coordination.Proxy;

/// <summary>Validates access rules. Empty lists are errors, because they could mean both "all" and "none".</summary>
internal static class AccessCheck
{
    /// <summary>Headers that describe the message or its connection.</summary>
    private static readonly string[] Reserved = ["Host", "Content-Type", "Content-Encoding", "Expect"];

    /// <summary>Gets the headers that the checks read, and that an authentication service can replace.</summary>
    public static IReadOnlyList<string> Credentials { get; } = ["Authorization", "Cookie"];

    public static IEnumerable<string> FindErrors(AccessEntry? access)
    {
        if (access is null)
        {
            return [];
        }

        if (access.Rule is { } name)
        {
            return access == new AccessEntry { Rule = name }
                ? [$"access.rule '{name}' is not a valid rule in '{NamedRules.Section}'."]
                : ["access.rule cannot be combined with other fields: add them to the named rule."];
        }

        var hasRules = access is not { Networks: null, Deny: null, Jwt: null, Forward: null };
        return hasRules == (access.Public == true)
            ? ["access needs either \"public\": true, or some of networks, deny, jwt and forward."]
            : [.. FindErrors("networks", access.Networks), .. FindErrors("deny", access.Deny), .. FindErrors(access.Jwt),
                .. FindErrors(access.Forward)];
    }

    /// <summary>Returns whether the rules restrict who may use a route.</summary>
    public static bool IsRestricted(AccessEntry? access) => access is { Public: not true };

    /// <summary>Returns the request headers that only the proxy may set. Credentials are not among them: the checks read them.</summary>
    public static IEnumerable<string> GetIdentityHeaders(AccessEntry? access) =>
        (access?.Jwt?.Headers?.Keys ?? []).Concat(access?.Forward?.Headers ?? []).Except(Credentials, StringComparer.OrdinalIgnoreCase);

    /// <summary>Parses a network or a single address; null if it is invalid.</summary>
    public static IPNetwork? FindNetwork(string? text)
    {
        var parts = (text ?? string.Empty).Trim().Split('/');

        // .NET also parses "10.1" and the octal "010.0.0.1", and ignores host bits. Each would allow other addresses than the user meant.
        if (!IPAddress.TryParse(parts[0], out var address) || address.IsIPv4MappedToIPv6
            || (address.AddressFamily == AddressFamily.InterNetwork && address.ToString() != parts[0]))
        {
            return null;
        }

        return parts.Length == 1 ? new IPNetwork(address, address.GetAddressBytes().Length * 8)
            : IPNetwork.TryParse(text!.Trim(), out var network) && network.BaseAddress.Equals(address) ? network
            : null;
    }

    /// <summary>Parses an HTTP or HTTPS URL without credentials, which <c>/admin</c> would show; null if it is invalid.</summary>
    public static Uri? FindUrl(string? text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo.Length: 0 } ? url : null;

    private static IEnumerable<string> FindErrors(string field, IReadOnlyList<string>? networks) => networks is { Count: 0 }
        ? [$"access.{field} is empty: add a network, or remove the field."]
        : (networks ?? []).Where(static network => FindNetwork(network) is null)
            .Select(network => $"'{network}' in access.{field} is not an address, or a network such as 10.0.0.0/8.");

    private static IEnumerable<string> FindErrors(JwtEntry? jwt)
    {
        if (jwt is null)
        {
            yield break;
        }

        if (!HasValues(jwt.GetIssuers()))
        {
            yield return "access.jwt has no issuer.";
        }
        else if (jwt.Keys is null
            && jwt.GetIssuers().FirstOrDefault(static one => FindUrl(one) is not ({ Scheme: "https" } or { IsLoopback: true })) is { } bad)
        {
            yield return $"the issuer '{bad}' is not an HTTPS URL: set access.jwt.keys to the URL of its key set.";
        }

        if (jwt is { AudienceClaim.Length: 0 } or { Query.Length: 0 })
        {
            yield return "access.jwt has an empty audienceClaim or query: give it a name, or remove the field.";
        }

        if (jwt.Keys is not null && FindUrl(jwt.Keys) is null)
        {
            yield return "access.jwt.keys is not an HTTP or HTTPS URL without a user name.";
        }

        if (!HasValues(jwt.Audience))
        {
            yield return "access.jwt needs an audience; otherwise tokens for other applications would be accepted.";
        }

        foreach (var (claim, _) in jwt.Claims?.Where(static claim => !HasValues(claim.Value)) ?? [])
        {
            yield return $"the claim '{claim}' in access.jwt.claims has no accepted value, or an empty one.";
        }

        foreach (var (header, _) in jwt.Headers?.Where(static header => string.IsNullOrWhiteSpace(header.Value)) ?? [])
        {
            yield return $"the header '{header}' in access.jwt.headers names no claim.";
        }

        foreach (var error in FindHeaderErrors([.. jwt.Headers?.Keys ?? []]))
        {
            yield return error;
        }
    }

    private static IEnumerable<string> FindErrors(ForwardEntry? forward)
    {
        if (forward is null)
        {
            yield break;
        }

        if (forward is not ({ Service: null, Path: null, Url: not null } or { Service.Length: > 0, Url: null }))
        {
            yield return "access.forward needs either a service, optionally with a path, or a url.";
        }

        if (forward.Url is not null && FindUrl(forward.Url) is null)
        {
            yield return "access.forward.url is not an HTTP or HTTPS URL without a user name.";
        }

        if (forward.Path is { } path && !(path.StartsWith('/') && FindUrl($"http://localhost{path}") is not null))
        {
            yield return $"access.forward.path '{path}' is not a path that begins with a slash.";
        }

        if (forward.Timeout is { } timeout && ResilienceReader.FindTime(timeout) is null)
        {
            yield return $"access.forward.timeout '{timeout}' {Durations.Problem}, above 0.";
        }

        foreach (var cookie in (forward.Cookies ?? []).Where(static cookie => !DeclarationCheck.IsToken(cookie)))
        {
            yield return $"'{cookie}' is not a cookie name.";
        }

        foreach (var error in FindHeaderErrors(forward.Headers ?? []))
        {
            yield return error;
        }
    }

    private static IEnumerable<string> FindHeaderErrors(IReadOnlyList<string> names) =>
        HeaderChanges.FindErrors(new HeaderEntry { Remove = names }, "requests").Concat(
            names.Intersect(Reserved, StringComparer.OrdinalIgnoreCase).Select(static name => $"'{name}' cannot be an identity header."));

    private static bool HasValues(IReadOnlyList<string>? values) => values is { Count: > 0 } && !values.Any(string.IsNullOrWhiteSpace);
}
