using Coordination.Api.Access;
using Coordination.Replication;
using Coordination.Tokens;
using Grpc.Core;

namespace Coordination.Server.Kubernetes;

/// <summary>Verifies the tokens of pods with the keys of one Kubernetes cluster. Nothing is stored for a sign-in. Thread-safe.</summary>
internal sealed partial class ServiceAccounts : IServiceAccounts, IAsyncDisposable
{
    private const int WarningIntervalMilliseconds = 10_000;
    private const int LoggedLengthMax = 100;

    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(1);

    /// <summary>Clients keep their locks and retry. The cluster may have a new key that this member has not loaded yet.</summary>
    private static readonly Status NoKey = new(
        StatusCode.Unavailable, "coordination: this member does not have the key of the service account token; its log has the reason");

    private readonly NodeOptions _options;
    private readonly ILogger _logger;
    private readonly IssuerKeys _keys;
    private readonly BackgroundTask? _refreshing;
    private long _warnAt;

    public ServiceAccounts(NodeOptions options, ILogger logger)
    {
        (_options, _logger) = (options, logger);
        _keys = new IssuerKeys(options.KubernetesApi, new ClusterKeys(options).LoadAsync, options.TimeProvider, logger);
        _refreshing = options.KubernetesAudience is null
            ? null
            : BackgroundTask.Start("loading the keys of service accounts", RefreshAsync, options.TimeProvider, logger);
    }

    /// <inheritdoc/>
    public async ValueTask<string?> FindAsync(string user, string password)
    {
        if (SignedToken.Parse(password) is not { } token)
        {
            return null;
        }

        if (_options.KubernetesAudience is not { } audience)
        {
            return Refuse(user, "needs --kubernetes-audience on this member");
        }

        if (await _keys.FindAsync(token.KeyId) is not [_, ..] keys)
        {
            Refuse(user, $"is not signed with a key that was loaded from {_options.KubernetesApi}");
            throw new RpcException(NoKey);
        }

        // The keys identify the cluster. Its issuer's name can change, and other clusters can have the same one.
        var result = await token.ValidateAsync(token.Issuer, keys, [audience], _options.TimeProvider.GetUtcNow().UtcDateTime);
        return !result.IsValid ? Refuse(user, SignedToken.Describe(result.Exception))
            : token.Content.Subject.Split(':') is ["system", "serviceaccount", var space, var name] ? $"{space}/{name}"
            : Refuse(user, "does not belong to a service account");
    }

    /// <inheritdoc/>
    public void OnNotGranted(string user, string account) => Refuse(user, $"needs the grant 'account {account}' of that application");

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _refreshing?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>A member without sign-ins needs the keys, too: clients can fail over to it while the API server is down.</summary>
    private async Task RefreshAsync(CancellationToken stopping)
    {
        await _keys.FindAsync(string.Empty);
        await Task.Delay(RefreshInterval, _options.TimeProvider, stopping);
    }

    private string? Refuse(string user, string problem)
    {
        var (now, due) = (Environment.TickCount64, Volatile.Read(ref _warnAt));
        if (now >= due && Interlocked.CompareExchange(ref _warnAt, now + WarningIntervalMilliseconds, due) == due)
        {
            LogRefused(string.Concat(user.Take(LoggedLengthMax).Where(static letter => !char.IsControl(letter))), problem);
        }

        return null;
    }

    [LoggerMessage(5350, LogLevel.Warning, "refused the sign-in of '{User}' with a service account token: the token {Problem}")]
    private partial void LogRefused(string user, string problem);
}
