using Coordination.Ctl.Connections;
using Grpc.Core;

namespace Coordination.Ctl.Members;

/// <summary>Names the connection settings that a removal leaves with one member or none.</summary>
internal static class SeedCheck
{
    public static async Task WarnAsync(Connection connection, ulong removed)
    {
        try
        {
            if (await connection.FindAuthorityAsync() is not { } authority)
            {
                return;
            }

            var advice = authority.ClusterUrl.Length > 0
                ? $"Add {authority.ClusterUrl} to the settings"
                : "Give the settings the current members, or a DNS name from 'coordctl ca address',";
            var affected = from setting in await connection.ListSettingsAsync()
                           where !setting.HasClusterUrl && setting.Seeds.Count <= 2 && setting.Seeds.Contains(removed)
                           group setting.User by setting.Seeds.Count == 1 ? "no member" : "only one member";
            foreach (var users in affected)
            {
                await Console.Error.WriteLineAsync(
                    $"warning: this removal leaves {users.Key} in the original connection settings of: {string.Join(", ", users)}. "
                    + $"{advice} before these clients restart.");
            }
        }
        catch (RpcException)
        {
            // The check must not prevent a repair. The removal reports a missing permission or an unavailable cluster.
        }
    }
}
