using System.Net;
using System.Text;
using Coordination.Applications;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Metadata;

namespace Coordination.Api.Access;

/// <summary>Verifies the names and passwords of users. A password can be the token of a service account. Thread-safe.</summary>
internal sealed class SignIns(
    PartitionReplica home, UserDirectory directory, Passwords passwords, GuessLimit guesses, AccessMetrics metrics,
    IServiceAccounts? accounts = null)
{
    /// <summary>Verifies a password. The <see cref="GuessLimit"/> can delay or refuse that.</summary>
    /// <param name="name">The name of the user.</param>
    /// <param name="password">The password.</param>
    /// <param name="address">The address of the client; null if it has none.</param>
    /// <param name="local">The user as this member knows it, if a known password may sign in without the leader.</param>
    /// <returns>The user, and the auth revision for which the password was verified.</returns>
    /// <exception cref="Grpc.Core.RpcException">The name or password is wrong, or access control is disabled.</exception>
    public async Task<(StoredUser User, ulong Revision)> VerifyAsync(
        string name, string password, IPAddress? address, StoredUser? local = null)
    {
        // Tokens cannot be guessed, so the wrong passwords of others do not delay them.
        if (accounts is not null && await FindByAccountAsync(accounts, name, password).ConfigureAwait(false) is { } pod)
        {
            return pod;
        }

        if (local is not null)
        {
            // Wrong passwords must count here, because the read below fails without a leader.
            var isKnown = passwords.IsKnown(password, local.PasswordHash);
            if (await guesses.CheckAsync(name, password, local.PasswordHash, address).ConfigureAwait(false) && isKnown)
            {
                return (local, AccessRows.GetStatus(home.View.Metadata).Revision);
            }
        }

        while (true)
        {
            var current = await directory.ReadAsync().ConfigureAwait(false);
            if (!AccessRows.GetStatus(current).IsEnabled)
            {
                throw EtcdErrors.Refuse(EtcdErrors.AuthNotEnabled);
            }

            var user = AccessRows.FindUser(current, name);
            var isVerified = await guesses.CheckAsync(name, password, user?.PasswordHash, address).ConfigureAwait(false);
            if (user is null || !isVerified)
            {
                metrics.OnSignInFailed();

                // Clients retry AuthFailed. A pod's retry succeeds after its token is replaced or its grant is added.
                var hasNone = user is { PasswordHash: null } && !GetAccounts(current, user).Any();
                throw EtcdErrors.Refuse(hasNone ? EtcdErrors.NoPasswordUser : EtcdErrors.AuthFailed);
            }

            // The password may have changed during the slow verification.
            var latest = home.View.Metadata;
            if (AccessRows.FindUser(latest, name)?.Since == user.Since)
            {
                return (user, AccessRows.GetStatus(latest).Revision);
            }
        }
    }

    /// <summary>Returns the service accounts that may sign in as the user of an application.</summary>
    private static IEnumerable<string> GetAccounts(MetadataSnapshot metadata, StoredUser user) =>
        from role in user.Roles
        where role == ApplicationRole.NamePrefix + user.Name
        from permission in AccessRows.FindRole(metadata, role)?.Permissions ?? []
        select Encoding.UTF8.GetString(permission.Key) into key
        where key.StartsWith(ApplicationRole.AccountPrefix, StringComparison.Ordinal)
        select key[ApplicationRole.AccountPrefix.Length..];

    private async ValueTask<(StoredUser, ulong)?> FindByAccountAsync(IServiceAccounts verifier, string name, string password)
    {
        if (await verifier.FindAsync(name, password).ConfigureAwait(false) is not { } account)
        {
            return null;
        }

        var current = await directory.ReadAsync().ConfigureAwait(false);
        if (AccessRows.GetStatus(current) is not { IsEnabled: true } status)
        {
            return null;
        }

        if (AccessRows.FindUser(current, name) is { } user && GetAccounts(current, user).Contains(account))
        {
            return (user, status.Revision);
        }

        verifier.OnNotGranted(name, account);
        return null;
    }
}
