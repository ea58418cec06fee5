using Coordination.Tokens;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>
/// The first step of a start with <c>--join</c>. A proxy that has joined needs neither the token nor the cluster to start again.
/// </summary>
/// <param name="settings">The settings, which get the members and the identity.</param>
/// <param name="join">The token, or the path of its file.</param>
internal sealed class Enrollment(ProxySettings settings, string join)
{
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Short, because a proxy that has joined can serve its saved routes without the cluster.</summary>
    private static readonly TimeSpan RefreshTimeout = TimeSpan.FromSeconds(3);

    private readonly string _file = settings.IdentityFile;

    /// <summary>Gets the warnings for the log.</summary>
    public List<string> Notices { get; } = [];

    /// <summary>Completes the settings. Returns the reason why the proxy cannot start, or null.</summary>
    public async Task<string?> PrepareAsync()
    {
        try
        {
            var identity = JoinedIdentity.Find(_file) is { } saved
                ? await ResumeAsync(saved)
                : await JoinAsync(JoinToken.Read(join, isForProxies: true));
            (settings.Identity, settings.Proxy.JoinedTls) = (identity, identity.CreateTls());
            ProxySetting.Replace(settings.Proxy.Coordinators, UrlsOf(identity));
            return new ProxySettingsValidator().Validate(Options.DefaultName, settings).FailureMessage;
        }
        catch (Exception failure) when (Describe(failure) is { } problem)
        {
            return $"The proxy cannot join. {problem}";
        }
    }

    private async Task<JoinedIdentity> JoinAsync(JoinToken token)
    {
        var identity = IdentityOf(token, ProxyCertificate.Create(Environment.MachineName));
        identity.CheckWritable(_file);
        await Console.Error.WriteLineAsync($"Joining the cluster at {string.Join(", ", UrlsOf(identity))}");
        await using var client = Connect(identity, JoinTimeout);
        identity = await TrustCalls.JoinAsync(client, identity, token);
        identity.Write(_file);
        return identity;
    }

    private async Task<JoinedIdentity> ResumeAsync(JoinedIdentity saved)
    {
        try
        {
            // The token's file can be deleted after the join.
            if ((File.Exists(join) || JoinToken.Parse(join) is not null)
                && JoinToken.Read(join, isForProxies: true) is var token && token.Id != saved.TokenId)
            {
                return await RejoinAsync(saved, token);
            }
        }
        catch (Exception failure) when (Describe(failure) is { } problem)
        {
            Notices.Add($"ignoring --join, and keeping the identity in {_file}. {problem}");
            return saved;
        }

        try
        {
            return await RefreshAsync(saved, RefreshTimeout);
        }
        catch (CoordinationException)
        {
            // IdentityKeeper retries, and logs the cause.
            return saved;
        }
    }

    /// <summary>A new token has the current CA and addresses, which a restore can have changed.</summary>
    private async Task<JoinedIdentity> RejoinAsync(JoinedIdentity saved, JoinToken token)
    {
        await Console.Error.WriteLineAsync($"Checking the new token {token.Id}");
        try
        {
            var identity = await RefreshAsync(IdentityOf(token, saved.Pem), JoinTimeout);
            identity.Write(_file);
            return identity;
        }
        catch (RequestRefusedException refusal) when (refusal.Error == CoordinationError.Unauthenticated)
        {
            // The user may have been deleted because its key was stolen, so the proxy gets a new key.
            return await JoinAsync(token);
        }
    }

    private async Task<JoinedIdentity> RefreshAsync(JoinedIdentity identity, TimeSpan timeout)
    {
        await using var client = Connect(identity, timeout);
        return await TrustCalls.RefreshAsync(client, identity, CancellationToken.None);
    }

    private static JoinedIdentity IdentityOf(JoinToken token, string pem) =>
        new(token.Id, JoinedIdentity.ListOf(token.ClientUrls), token.Root, pem);

    private IReadOnlyList<Uri> UrlsOf(JoinedIdentity identity) =>
        settings.Proxy.Coordinators.Count > 0 ? [.. settings.Proxy.Coordinators] : identity.Urls;

    private CoordinationClient Connect(JoinedIdentity identity, TimeSpan timeout)
    {
        var options = new CoordinationClientOptions { Tls = identity.CreateTls(), RequestTimeout = timeout, AttemptTimeout = timeout / 3 };
        ProxySetting.Replace(options.Endpoints, UrlsOf(identity));
        return new CoordinationClient(options);
    }

    private string? Describe(Exception failure) => failure switch
    {
        InvalidDataException => failure.Message,
        RequestRefusedException => $"The cluster refuses it: {failure.Message}",
        CoordinationException => $"{failure.Message.TrimEnd('.')}. Check that the members run, that the token is for this cluster, and "
            + $"that this machine's clock is right. It shows {DateTimeOffset.UtcNow:u}. --coordinators can name other members.",
        IOException or UnauthorizedAccessException => $"--identity-file={_file} cannot be used: {failure.Message}",
        _ => null,
    };
}
