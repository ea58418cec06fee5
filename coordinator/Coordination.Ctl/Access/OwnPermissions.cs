using Coordination.Ctl.Connections;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Ctl.Access;

/// <summary>Reads the permissions of the user that runs the command. Every user may read their own.</summary>
internal static class OwnPermissions
{
    /// <summary>Lists the prefixes that the user may read. It is empty for a user without a name and password.</summary>
    public static async Task<IReadOnlyList<string>> ListReadablePrefixesAsync(Connection connection)
    {
        if (connection.User is not { Name: var user })
        {
            return [];
        }

        try
        {
            List<Permission> permissions = [];
            var account = await connection.CallAsync((server, call) => server.Auth.UserGetAsync(new() { Name = user }, call));
            foreach (var role in account.Roles)
            {
                var found = await connection.CallAsync((server, call) => server.Auth.RoleGetAsync(new() { Role = role }, call));
                permissions.AddRange(found.Perm);
            }

            return
            [
                .. permissions.Where(static one => one.PermType != Permission.Types.Type.Write && !one.RangeEnd.IsEmpty
                        && one.RangeEnd == Applications.KeyAccess.Read($"{one.Key.ToStringUtf8()}*").End)
                    .Select(static one => one.Key.ToStringUtf8()),
            ];
        }
        catch (RpcException)
        {
            // The caller reports its own refusal.
            return [];
        }
    }
}
