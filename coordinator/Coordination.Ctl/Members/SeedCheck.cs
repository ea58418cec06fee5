using Coordination.Ctl.Connections;
using Grpc.Core;

namespace Coordination.Ctl.Members;

/// <summary>Names the connection settings that a removal leaves with one member or none.</summary>
internal static class SeedCheck
{
    /// <summary>Running clients read the members at least every ten seconds, and a new member can have got its vote just now.</summary>
    private static readonly TimeSpan DiscoveryTime = TimeSpan.FromSeconds(12);

    /// <summary>Warns, and gives running clients time to learn the other members if their settings lose the last one.</summary>
    public static async Task RunAsync(Connection connection, ulong removed)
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
            var affected = (await connection.ListSettingsAsync())
                .Where(setting => !setting.HasClusterUrl && setting.Seeds.Count <= 2 && setting.Seeds.Contains(removed))
                .ToLookup(static setting => setting.Seeds.Count - 1, static setting => setting.User);
            foreach (var users in affected)
            {
                await Console.Error.WriteLineAsync(
                    $"warning: this removal leaves {(users.Key == 0 ? "no" : "only one")} member in the original connection settings of: "
                    + $"{string.Join(", ", users)}. {advice} before these clients restart.");
            }

            if (affected.Contains(0))
            {
                await Console.Error.WriteLineAsync($"Waiting {DiscoveryTime.TotalSeconds} s for clients to find the other members.");
                await Task.Delay(DiscoveryTime);
            }
        }
        catch (RpcException)
        {
            // The check must not prevent a repair. The removal reports a missing permission or an unavailable cluster.
        }
    }
}
