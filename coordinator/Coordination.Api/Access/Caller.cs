using System.Net;
using Coordination.Formats;
using Coordination.Partitioning.Access;
using Coordination.Partitioning.Requests;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Mvcc.Index;
using Grpc.Core;

namespace Coordination.Api.Access;

/// <summary>The sender of a client's request. Thread-safe.</summary>
/// <param name="access">The current rules.</param>
/// <param name="user">The name of the user; null without one.</param>
internal sealed class Caller(AccessControl access, string? user) : ICaller
{
    private CommandCaller? _identified;

    /// <summary>Gets the name of the user; null without one.</summary>
    public string? User => user;

    /// <summary>Gets the name of the application that the user is a credential of; null for none.</summary>
    public string? Application => access.Rules.FindApplication(user)?.Name;

    /// <summary>Gets when the user signed in, as <see cref="StoredUser.Since"/>; null for users who did not need a password.</summary>
    public ulong? Since { get; init; }

    /// <summary>Gets the auth revision that the user's token is for; null if the token is valid for all.</summary>
    public ulong? Revision { get; init; }

    /// <summary>Gets the address of a client that is about to sign in; null for all other callers, which have many connections.</summary>
    public IPAddress? Address { get; init; }

    /// <inheritdoc/>
    /// <exception cref="RpcException">The request has no user, the user must sign in again, or its application is evicted.</exception>
    public CommandCaller? Identify()
    {
        var rules = access.Rules;
        if (!rules.Status.IsEnabled)
        {
            return null;
        }

        if (user is null)
        {
            throw EtcdErrors.Refuse(EtcdErrors.UserNameEmpty);
        }

        if (Revision < rules.Status.Revision)
        {
            throw EtcdErrors.Refuse(EtcdErrors.AuthRevisionOld);
        }

        if (Since is { } since && rules.FindUser(user)?.Since != since)
        {
            throw EtcdErrors.Refuse(EtcdErrors.InvalidAuthToken);
        }

        var identified = _identified;
        if (identified?.Changes != rules.Status.Changes)
        {
            if (rules.FindApplication(user) is { IsEvicted: true } application)
            {
                throw EtcdErrors.Refuse(EtcdErrors.Evicted(application.Name));
            }

            identified = new CommandCaller(user, rules.Status.Changes);
            _identified = identified;
        }

        return identified;
    }

    /// <summary>Returns the reason why the caller may not read a range now; null if it may.</summary>
    public Status? FindReadRefusal(KeyRange range)
    {
        try
        {
            ApplyError error;
            do
            {
                error = access.Rules.CheckRead(Identify(), range);
            }
            while (error == ApplyError.AccessChanged);

            return error == ApplyError.None ? null : EtcdErrors.Of(Refusals.Of(error));
        }
        catch (RpcException refusal)
        {
            return refusal.Status;
        }
    }

    /// <summary>
    /// Returns whether the caller may write a range now. Does not check the token: a stream whose caller was identified when it began can
    /// outlive it.
    /// </summary>
    public bool CanWrite(KeyRange range)
    {
        var rules = access.Rules;
        return user is null || !rules.Status.IsEnabled || rules.CanWrite(user, range);
    }

    /// <summary>Returns whether the caller may read a range now. Does not check the token either.</summary>
    public bool CanRead(KeyRange range) => access.Rules.CanRead(user, range);

    /// <summary>Returns the same for one key.</summary>
    public bool CanRead(ReadOnlySpan<byte> key) => access.Rules.CanRead(user, key);

    /// <summary>
    /// Returns the check for a stream that begins now; null without a user. As in etcd, a stream that began before access control was
    /// enabled continues.
    /// </summary>
    public StreamAccess? OpenStream() => user is null ? null : new StreamAccess(access, user);

    /// <summary>Checks that the caller may copy the whole store, which includes the hashes of all passwords.</summary>
    /// <exception cref="RpcException">The caller may not, or must sign in.</exception>
    public void CheckBackup()
    {
        if (Identify() is not { } caller || access.Rules.FindUser(caller.User)?.Roles.Contains(BackupRole.Name) != true
            || FindReadRefusal(KeyRange.Between([0], null)) is not null)
        {
            CheckRoot();
        }
    }

    /// <summary>Checks that the caller may administer the cluster.</summary>
    /// <exception cref="RpcException">The caller may not, or must sign in.</exception>
    public void CheckRoot()
    {
        if (Identify() is { } caller && access.Rules.FindUser(caller.User) is not { IsRoot: true })
        {
            throw EtcdErrors.Refuse(EtcdErrors.PermissionDenied);
        }
    }
}
