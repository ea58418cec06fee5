using Coordination.Api.Access;
using Coordination.Api.Local;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Api.V2;

/// <summary>The users and roles of v3 in the form of v2, for one caller.</summary>
internal sealed class V2Access(LocalMethods methods, Caller caller, string prefix)
{
    public const string Root = "root";
    private const string Service = "/etcdserverpb.Auth/";

    private static readonly V2Role RootRole = new()
    {
        Name = Root,
        Permissions = new V2Permissions(new V2Patterns(["/*"], ["/*"])),
    };

    public Task EnableAsync() => CallAsync<AuthEnableRequest, AuthEnableResponse>("AuthEnable", new AuthEnableRequest());

    public Task DisableAsync() => CallAsync<AuthDisableRequest, AuthDisableResponse>("AuthDisable", new AuthDisableRequest());

    public async Task<IReadOnlyList<string>> ListUsersAsync() =>
        (await CallAsync<AuthUserListRequest, AuthUserListResponse>("UserList", new AuthUserListRequest()).ConfigureAwait(false)).Users;

    /// <summary>Returns the names of a user's roles; null if the user does not exist.</summary>
    public async Task<IReadOnlyList<string>?> FindUserAsync(string name)
    {
        try
        {
            var request = new AuthUserGetRequest { Name = name };
            return (await CallAsync<AuthUserGetRequest, AuthUserGetResponse>("UserGet", request).ConfigureAwait(false)).Roles;
        }
        catch (RpcException refusal) when (EtcdErrors.Is(refusal, EtcdErrors.UserNotFound))
        {
            return null;
        }
    }

    /// <summary>Adds a user. As in v2, the user root always has the role of the same name.</summary>
    public async Task AddUserAsync(string name, string password)
    {
        var request = new AuthUserAddRequest { Name = name, Password = password };
        await CallAsync<AuthUserAddRequest, AuthUserAddResponse>("UserAdd", request).ConfigureAwait(false);
        if (name == Root)
        {
            try
            {
                await AddRoleAsync(Root).ConfigureAwait(false);
            }
            catch (RpcException refusal) when (EtcdErrors.Is(refusal, EtcdErrors.RoleExists))
            {
                // It is left from an earlier user.
            }

            await GrantRoleAsync(name, Root).ConfigureAwait(false);
        }
    }

    public Task ChangePasswordAsync(string name, string password) =>
        CallAsync<AuthUserChangePasswordRequest, AuthUserChangePasswordResponse>(
            "UserChangePassword", new AuthUserChangePasswordRequest { Name = name, Password = password });

    public Task DeleteUserAsync(string name) =>
        CallAsync<AuthUserDeleteRequest, AuthUserDeleteResponse>("UserDelete", new AuthUserDeleteRequest { Name = name });

    public Task GrantRoleAsync(string user, string role) =>
        CallAsync<AuthUserGrantRoleRequest, AuthUserGrantRoleResponse>(
            "UserGrantRole", new AuthUserGrantRoleRequest { User = user, Role = role });

    public Task RevokeRoleAsync(string user, string role) =>
        CallAsync<AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse>(
            "UserRevokeRole", new AuthUserRevokeRoleRequest { Name = user, Role = role });

    /// <summary>Returns the names of all roles. The role root always exists in v2.</summary>
    public async Task<IReadOnlyList<string>> ListRolesAsync()
    {
        var list = await CallAsync<AuthRoleListRequest, AuthRoleListResponse>("RoleList", new AuthRoleListRequest()).ConfigureAwait(false);
        return [.. list.Roles.Append(Root).Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns a role with its patterns; null if it does not exist.</summary>
    public async Task<V2Role?> FindRoleAsync(string name)
    {
        if (name == Root)
        {
            return RootRole;
        }

        try
        {
            var request = new AuthRoleGetRequest { Role = name };
            var role = await CallAsync<AuthRoleGetRequest, AuthRoleGetResponse>("RoleGet", request).ConfigureAwait(false);
            return new V2Role
            {
                Name = name,
                Permissions = new V2Permissions(new V2Patterns(
                    PatternsOf(role.Perm, Permission.Types.Type.Read), PatternsOf(role.Perm, Permission.Types.Type.Write))),
            };
        }
        catch (RpcException refusal) when (EtcdErrors.Is(refusal, EtcdErrors.RoleNotFound))
        {
            return null;
        }
    }

    public Task AddRoleAsync(string name) =>
        CallAsync<AuthRoleAddRequest, AuthRoleAddResponse>("RoleAdd", new AuthRoleAddRequest { Name = name });

    public Task DeleteRoleAsync(string name) =>
        CallAsync<AuthRoleDeleteRequest, AuthRoleDeleteResponse>("RoleDelete", new AuthRoleDeleteRequest { Role = name });

    /// <summary>Changes the patterns of a role. v3 has one permission for each range, to read, to write, or both.</summary>
    public async Task SetPatternsAsync(string role, V2Patterns before, V2Patterns after)
    {
        foreach (var pattern in All(before).Union(All(after)).Order(StringComparer.Ordinal))
        {
            var (old, wanted) = (TypeOf(before, pattern), TypeOf(after, pattern));
            if (wanted is { } type && old != wanted)
            {
                var request = new AuthRoleGrantPermissionRequest { Name = role, Perm = PathPattern.ToPermission(pattern, type, prefix) };
                await CallAsync<AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse>("RoleGrantPermission", request)
                    .ConfigureAwait(false);
            }
            else if (wanted is null)
            {
                var revoked = PathPattern.ToPermission(pattern, old!.Value, prefix);
                var request = new AuthRoleRevokePermissionRequest { Role = role, Key = revoked.Key, RangeEnd = revoked.RangeEnd };
                await CallAsync<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse>("RoleRevokePermission", request)
                    .ConfigureAwait(false);
            }
        }
    }

    private static IEnumerable<string> All(V2Patterns patterns) => [.. patterns.Read ?? [], .. patterns.Write ?? []];

    private static Permission.Types.Type? TypeOf(V2Patterns patterns, string pattern) =>
        (patterns.Read?.Contains(pattern) == true, patterns.Write?.Contains(pattern) == true) switch
        {
            (true, true) => Permission.Types.Type.Readwrite,
            (true, false) => Permission.Types.Type.Read,
            (false, true) => Permission.Types.Type.Write,
            _ => null,
        };

    private string[] PatternsOf(IEnumerable<Permission> permissions, Permission.Types.Type type) =>
    [
        .. permissions.Where(permission => permission.PermType == type || permission.PermType == Permission.Types.Type.Readwrite)
            .Select(permission => PathPattern.Find(permission, prefix)).OfType<string>().Order(StringComparer.Ordinal),
    ];

    private async Task<TResponse> CallAsync<TRequest, TResponse>(string method, TRequest request) =>
        await methods.CallAsync<TRequest, TResponse>(Service + method, request, caller).ConfigureAwait(false);
}
