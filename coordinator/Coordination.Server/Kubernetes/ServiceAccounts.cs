using Coordination.Api.Access;
using Coordination.Tokens;
using Grpc.Core;

namespace Coordination.Server.Kubernetes;

/// <summary>Verifies the tokens of pods with the keys of one Kubernetes cluster. Nothing is stored for a sign-in. Thread-safe.</summary>
internal sealed partial class ServiceAccounts(NodeOptions options, ILogger<ServiceAccounts> logger) : IServiceAccounts
{
    private const int WarningIntervalMilliseconds = 10_000;
    private const int LoggedLengthMax = 100;

    private static readonly Status NoKeys = new(
        StatusCode.Unavailable, "coordination: this member cannot load the keys of Kubernetes' service accounts; its log has the reason");

    private readonly IssuerKeys _keys = new(options.KubernetesApi, new ClusterKeys(options).LoadAsync, options.TimeProvider, logger);
    private long _warnAt;

    /// <inheritdoc/>
    public async ValueTask<string?> FindAsync(string user, string password)
    {
        if (SignedToken.Parse(password) is not { } token)
        {
            return null;
        }

        if (options.KubernetesAudience is not { } audience)
        {
            return Refuse(user, "needs --kubernetes-audience on this member");
        }

        if ((await _keys.FindAsync(token.KeyId) ?? throw new RpcException(NoKeys)) is not [_, ..] keys)
        {
            return Refuse(user, "is signed with an unknown key");
        }

        // The keys identify the cluster. Its issuer's name can change, and other clusters can have the same one.
        var result = await token.ValidateAsync(token.Issuer, keys, [audience], options.TimeProvider.GetUtcNow().UtcDateTime);
        return !result.IsValid ? Refuse(user, SignedToken.Describe(result.Exception))
            : token.Content.Subject.Split(':') is ["system", "serviceaccount", var space, var name] ? $"{space}/{name}"
            : Refuse(user, "is not that of a service account");
    }

    /// <inheritdoc/>
    public void OnNotGranted(string user, string account) => Refuse(user, $"needs the grant 'account {account}' of that application");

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
