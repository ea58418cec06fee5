namespace Coordination.Proxy;

/// <summary>Validates <c>--join</c> and <c>--identity-file</c> against the other settings.</summary>
internal static class JoinRules
{
    public static IEnumerable<string> FindErrors(ProxySettings settings)
    {
        var proxy = settings.Proxy;
        var hasPassword = !string.IsNullOrEmpty(proxy.UserName) || proxy.Coordinators.Any(static url => url.UserInfo.Length > 0);
        var hasTls = proxy.Coordinators.All(static url => url.Scheme == Uri.UriSchemeHttps);
        if (settings.Join is null)
        {
            if (hasTls && !hasPassword && proxy.CoordinatorTls?.CertificateFile is null && File.Exists(settings.IdentityFile))
            {
                yield return $"This proxy has joined a cluster: keep --join, even with an old token, or delete {settings.IdentityFile}.";
            }

            yield break;
        }

        if (hasPassword || !hasTls)
        {
            yield return "--join uses TLS and its own user: remove --user and --coordinators, or give only https URLs without a password.";
        }

        if (proxy.StateFile is { Length: > 0 } state && Path.GetFullPath(state) == Path.GetFullPath(settings.IdentityFile))
        {
            yield return "--identity-file and --state-file must be different files.";
        }
    }
}
