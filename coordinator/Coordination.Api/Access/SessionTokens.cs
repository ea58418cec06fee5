using Coordination.Partitioning.Access;
using Coordination.Partitioning.Requests;
using Grpc.Core;

namespace Coordination.Api.Access;

/// <summary>
/// Replaces the token of a session before it expires on the members that the client does not use. Only tokens that each use extends are
/// replaced: the lifetime of a JWT is a limit that its owner must not be able to lift. Thread-safe.
/// </summary>
internal sealed class SessionTokens(AccessControl access, ITokenFormat format, EtcdServiceOptions options, TimeProvider time)
{
    /// <summary>Returns whether a caller stays signed in while its stream is open, unless the user changes.</summary>
    public bool IsRenewable(Caller caller) => format.IsExtendedByUse && caller.Since is not null;

    public bool IsRenewalDue(Caller caller, DateTimeOffset due) => IsRenewable(caller) && time.GetUtcNow() >= due;

    /// <summary>Returns the time at which a new token should be replaced.</summary>
    public DateTimeOffset GetNextRenewal() => time.GetUtcNow() + (options.AuthTokenLifetime / 2);

    /// <summary>Returns a new token; null if the user was deleted or has a new password, or if this member cannot sign now.</summary>
    public async ValueTask<string?> TryRenewAsync(Caller caller)
    {
        var rules = access.Rules;
        try
        {
            return rules.FindUser(caller.User!) is { } user && user.Since == caller.Since
                ? await format.CreateAsync(user, rules.Status.Revision, time.GetUtcNow()).ConfigureAwait(false)
                : null;
        }
        catch (Exception refusal) when (refusal is RpcException or RefusedException)
        {
            return null;
        }
    }
}
