namespace Coordination.Proxy;

/// <summary>The request header with the fencing token. Instances trust it, so it never comes from a client.</summary>
internal static class LeaderHeader
{
    /// <summary>Removes the header of the client, and adds the token if there is one.</summary>
    public static void Set(HttpRequestMessage request, FencingToken? token)
    {
        while (FindName(request) is { } name)
        {
            request.Headers.Remove(name);
        }

        if (token is not null)
        {
            request.Headers.TryAddWithoutValidation(ServiceLeader.TokenHeader, token.ToString());
        }
    }

    /// <summary>Also finds names with underscores, which are the same header for CGI and Python's WSGI.</summary>
    private static string? FindName(HttpRequestMessage request)
    {
        foreach (var (name, _) in request.Headers.NonValidated)
        {
            if (name.Length == ServiceLeader.TokenHeader.Length
                && name.Replace('_', '-').Equals(ServiceLeader.TokenHeader, StringComparison.OrdinalIgnoreCase))
            {
                return name;
            }
        }

        return null;
    }
}
