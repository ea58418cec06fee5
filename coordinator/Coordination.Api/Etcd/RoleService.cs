using Coordination.Api.Access;
using Coordination.Api.Requests;
using Coordination.Applications;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc.Index;
using Google.Protobuf;

namespace Coordination.Api.Etcd;

/// <summary>The methods of etcd's Auth service for roles. Thread-safe.</summary>
internal sealed class RoleService(LocalPartition partition, UserDirectory directory)
{
    /// <summary>A change of the cluster's metadata has a limited size.</summary>
    private const int UsersPerChange = 500;

    private static readonly Comparer<byte[]> KeyOrder =
        Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right));

    public async ValueTask<AuthRoleAddResponse> AddAsync(AuthRoleAddRequest request, Caller caller)
    {
        caller.CheckRoot();
        UserService.CheckName(request.Name, EtcdErrors.RoleNameEmpty);
        await directory.ChangeAsync(caller, current => AccessRows.FindRole(current, request.Name) is null
            ? [AccessRows.Write(new StoredRole(request.Name, []))]
            : throw EtcdErrors.Refuse(EtcdErrors.RoleExists)).ConfigureAwait(false);
        return new AuthRoleAddResponse { Header = Header() };
    }

    /// <summary>Returns the permissions of a role, to administrators and to users who have it.</summary>
    public async ValueTask<AuthRoleGetResponse> GetAsync(AuthRoleGetRequest request, Caller caller)
    {
        var current = await directory.ReadAsync().ConfigureAwait(false);
        var isOwn = caller.Identify() is { } user && AccessRows.FindUser(current, user.User)?.Roles.Contains(request.Role) == true;
        if (!isOwn)
        {
            caller.CheckRoot();
        }

        var role = Get(current, request.Role);
        var permissions = role.Name == StoredRole.Root ? [new KeyPermission(PermissionKind.ReadWrite, [], [0])] : role.Permissions;
        return new AuthRoleGetResponse { Header = Header(), Perm = { permissions.Select(ToMessage) } };
    }

    public async ValueTask<AuthRoleListResponse> ListAsync(AuthRoleListRequest request, Caller caller)
    {
        var current = await directory.ReadAsync(caller).ConfigureAwait(false);
        return new AuthRoleListResponse { Header = Header(), Roles = { AccessRows.GetRoleNames(current) } };
    }

    /// <summary>Deletes a role, after it was taken from all users.</summary>
    public async ValueTask<AuthRoleDeleteResponse> DeleteAsync(AuthRoleDeleteRequest request, Caller caller)
    {
        var isDeleted = false;
        while (!isDeleted)
        {
            await directory.ChangeAsync(caller, current =>
            {
                UserService.CheckKeepsRoot(current, request.Role == StoredRole.Root);
                var role = Get(current, request.Role).Name;
                MetadataWrite[] taken = [.. AccessRows.GetUserNames(current)
                    .Select(name => AccessRows.FindUser(current, name)).OfType<StoredUser>().Where(user => user.Roles.Contains(role))
                    .Select(user => AccessRows.Write(user with { Roles = [.. user.Roles.Where(other => other != role)] }))
                    .Take(UsersPerChange + 1)];
                isDeleted = taken.Length <= UsersPerChange;
                return isDeleted ? [AccessRows.DeleteRole(role), .. taken] : taken;
            }).ConfigureAwait(false);
        }

        return new AuthRoleDeleteResponse { Header = Header() };
    }

    /// <summary>Gives a permission to a role, or changes the kind of one for exactly the same range.</summary>
    public async ValueTask<AuthRoleGrantPermissionResponse> GrantPermissionAsync(AuthRoleGrantPermissionRequest request, Caller caller)
    {
        caller.CheckRoot();
        if (request.Perm is not { } asked)
        {
            throw EtcdErrors.Refuse(EtcdErrors.PermissionNotGiven);
        }

        var permission = new KeyPermission((PermissionKind)asked.PermType, asked.Key.ToByteArray(), asked.RangeEnd.ToByteArray());
        if (!Enum.IsDefined(permission.Kind) || asked.Key.IsEmpty || permission.Range.IsEmpty)
        {
            throw EtcdErrors.Refuse(EtcdErrors.InvalidAuthManagement);
        }

        // An operator must be able to stop the application that has filled the cluster.
        var isRestriction = asked.Key.ToStringUtf8() is var key
            && (key == ApplicationRole.EvictedKey || key.StartsWith(ApplicationRole.BudgetPrefix, StringComparison.Ordinal));
        await (isRestriction ? directory.RestrictAsync(caller, Grant) : directory.ChangeAsync(caller, Grant)).ConfigureAwait(false);
        return new AuthRoleGrantPermissionResponse { Header = Header() };

        IReadOnlyList<MetadataWrite> Grant(MetadataSnapshot current)
        {
            var role = Get(current, request.Name);
            var others = role.Permissions.Where(other => !other.IsFor(permission.Key, permission.RangeEnd));
            return [AccessRows.Write(role with { Permissions = [.. others.Append(permission).OrderBy(static one => one.Key, KeyOrder)] })];
        }
    }

    public async ValueTask<AuthRoleRevokePermissionResponse> RevokePermissionAsync(AuthRoleRevokePermissionRequest request, Caller caller)
    {
        await directory.ChangeAsync(caller, current =>
        {
            var role = Get(current, request.Role);
            KeyPermission[] kept = [.. role.Permissions.Where(other => !other.IsFor(request.Key.Span, request.RangeEnd.Span))];
            return kept.Length < role.Permissions.Count
                ? [AccessRows.Write(role with { Permissions = kept })]
                : throw EtcdErrors.Refuse(EtcdErrors.PermissionNotGranted);
        }).ConfigureAwait(false);
        return new AuthRoleRevokePermissionResponse { Header = Header() };
    }

    private static StoredRole Get(MetadataSnapshot current, string name) =>
        AccessRows.FindRole(current, name) ?? throw EtcdErrors.Refuse(EtcdErrors.RoleNotFound);

    private static Permission ToMessage(KeyPermission permission) => new()
    {
        PermType = (Permission.Types.Type)permission.Kind,
        Key = ByteString.CopyFrom(permission.Key),
        RangeEnd = ByteString.CopyFrom(permission.RangeEnd),
    };

    private ResponseHeader Header() => partition.Header(partition.Replica.View.Revision);
}
