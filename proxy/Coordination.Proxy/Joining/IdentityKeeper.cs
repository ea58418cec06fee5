namespace Coordination.Proxy;

/// <summary>
/// Saves the cluster's current CA and members in the identity file. The CA applies to new connections, and the members to the next start.
/// </summary>
internal sealed partial class IdentityKeeper(ProxySettings settings, StoreClient store, TimeProvider time, ILogger<IdentityKeeper> logger)
    : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly RetryLoop _retries = new($"update {settings.IdentityFile}", advice: string.Empty, logger, time);
    private JoinedIdentity _identity = settings.Identity!;

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        LogUser(_identity, _identity.TokenId);
        return _retries.RunAsync(FollowAsync, stoppingToken);
    }

    private async Task FollowAsync(CancellationToken stopping)
    {
        while (true)
        {
            Use(await RefreshAsync(stopping));

            // A process that takes over can have saved another key or token.
            if (JoinedIdentity.Find(settings.IdentityFile) is not { } saved
                || (saved != _identity && (saved.Pem, saved.TokenId) == (_identity.Pem, _identity.TokenId)))
            {
                _identity.Write(settings.IdentityFile);
            }

            _retries.Reset();
            await Task.Delay(Interval, time, stopping);
        }
    }

    private async Task<JoinedIdentity> RefreshAsync(CancellationToken stopping)
    {
        try
        {
            return await TrustCalls.RefreshAsync(store.Client, _identity, stopping);
        }
        catch (UnavailableException failure)
        {
            throw new IOException(
                "No member can be used. Check the cluster. Only if a restore has changed its CA or all its addresses, start this proxy "
                + "with a new token.", failure);
        }
    }

    private void Use(JoinedIdentity current)
    {
        if (current.Root != _identity.Root)
        {
            settings.Proxy.JoinedTls!.CertificateChainPolicy = EndpointAuthority.CreateTls(current.Root).CertificateChainPolicy;
            LogRotated();
        }

        if (current.Members != _identity.Members && current.Urls.Except(settings.Proxy.Coordinators).Any())
        {
            LogMembers(current.Members);
        }

        _identity = current;
    }

    [LoggerMessage(7810, LogLevel.Information, "signing in to the cluster with a client certificate, as the user {User} (token {TokenId})")]
    private partial void LogUser(JoinedIdentity user, string tokenId);

    [LoggerMessage(7811, LogLevel.Information, "the cluster has rotated its CA; trusting only the new CA")]
    private partial void LogRotated();

    [LoggerMessage(7812, LogLevel.Information, "the members are now at {Members}; saving their addresses for the next start")]
    private partial void LogMembers(string members);
}
