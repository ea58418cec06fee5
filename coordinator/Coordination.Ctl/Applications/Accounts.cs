using Coordination.Client;
using Coordination.Ctl.Connections;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Ctl.Applications;

/// <summary>etcd's users and roles. A change that was already made succeeds, except for adding a user.</summary>
internal sealed class Accounts(Connection connection)
{
    private const int SignInsMax = 5;
    private const string NoUser = "etcdserver: user name not found";
    private const string NoRole = "etcdserver: role name not found";

    public async Task<bool> AreEnabledAsync() => (await CallAsync(static (auth, call) => auth.AuthStatusAsync(new(), call)))!.Enabled;

    public async Task<IReadOnlyList<string>> ListUsersAsync() =>
        (await CallAsync(static (auth, call) => auth.UserListAsync(new(), call)))!.Users;

    public async Task<IReadOnlyList<string>> ListRolesAsync() =>
        (await CallAsync(static (auth, call) => auth.RoleListAsync(new(), call)))!.Roles;

    /// <summary>Returns the roles of a user; null if it does not exist.</summary>
    public async Task<IReadOnlyList<string>?> FindRolesAsync(string user) =>
        (await CallAsync((auth, call) => auth.UserGetAsync(new() { Name = user }, call), NoUser))?.Roles;

    /// <summary>Returns the permissions of a role; null if it does not exist.</summary>
    public async Task<IReadOnlyList<KeyAccess>?> FindPermissionsAsync(string role) =>
        (await CallAsync((auth, call) => auth.RoleGetAsync(new() { Role = role }, call), NoRole))?.Perm.Select(KeyAccess.Of).ToList();

    public Task AddUserAsync(string user, string? password) => CallAsync((auth, call) =>
        auth.UserAddAsync(new() { Name = user, Password = password ?? "", Options = new() { NoPassword = password is null } }, call));

    public Task DeleteUserAsync(string user) => CallAsync((auth, call) => auth.UserDeleteAsync(new() { Name = user }, call), NoUser);

    public Task AddRoleAsync(string role) =>
        CallAsync((auth, call) => auth.RoleAddAsync(new() { Name = role }, call), "etcdserver: role name already exists");

    public Task DeleteRoleAsync(string role) => CallAsync((auth, call) => auth.RoleDeleteAsync(new() { Role = role }, call), NoRole);

    public Task GrantRoleAsync(string user, string role) =>
        CallAsync((auth, call) => auth.UserGrantRoleAsync(new() { User = user, Role = role }, call));

    public Task RevokeRoleAsync(string user, string role) => CallAsync(
        (auth, call) => auth.UserRevokeRoleAsync(new() { Name = user, Role = role }, call), "etcdserver: role is not granted to the user");

    public Task PermitAsync(string role, KeyAccess access) => CallAsync((auth, call) => auth.RoleGrantPermissionAsync(
        new() { Name = role, Perm = new() { Key = access.Key, RangeEnd = access.End, PermType = access.Type } }, call));

    public Task ForbidAsync(string role, KeyAccess access) => CallAsync(
        (auth, call) => auth.RoleRevokePermissionAsync(new() { Role = role, Key = access.Key, RangeEnd = access.End }, call),
        "etcdserver: permission is not granted to the role");

    /// <summary>Makes a call that can follow a change of users or roles. Returns the response, or null for the expected error.</summary>
    public async Task<T?> CallServerAsync<T>(Func<Client.Endpoint, CallOptions, AsyncUnaryCall<T>> call, string? expected = null)
        where T : class
    {
        for (var signIns = 1; ; signIns++)
        {
            try
            {
                return await connection.CallAsync(call);
            }
            catch (RpcException error) when (error.Status.Detail == expected)
            {
                return null;
            }
            catch (RpcException error) when (CallFailure.IsTokenRejected(error.Status) && signIns < SignInsMax)
            {
                // A JSON Web Token ends with every change of a user or role.
                connection.SignOut();
            }
        }
    }

    private Task<T?> CallAsync<T>(Func<Auth.AuthClient, CallOptions, AsyncUnaryCall<T>> call, string? expected = null)
        where T : class => CallServerAsync((server, options) => call(server.Auth, options), expected);
}
