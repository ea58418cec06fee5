using Coordination.Ctl.Connections;
using Coordination.Protocol.V1;
using Grpc.Core;

namespace Coordination.Ctl.Doctor;

/// <summary>Finds connection settings whose members have all moved or left. Their clients run, but cannot start again.</summary>
internal static class SettingChecks
{
    /// <summary>Reads <see cref="Examination.StrandedUsers"/>. It leaves out root, whose setting has just worked.</summary>
    public static async Task<IReadOnlyList<string>> ReadStrandedAsync(Connection connection, ServerEndpoint server)
    {
        try
        {
            var listed = await connection.CallAsync(
                server, static (calls, call) => new Trust.TrustClient(calls.Calls).ListSettingsAsync(new(), call));
            return [.. from setting in listed.Settings where setting is { IsStranded: true, User: not "root" } select setting.User];
        }
        catch (RpcException)
        {
            // Only root may list the settings, and release 0.3 has no records of them.
            return [];
        }
    }

    public static IEnumerable<Finding> Run(Examination cluster) => cluster.StrandedUsers is [] ? [] :
    [
        Finding.Warning(
            Problem.SettingsHaveNoMember, "",
            $"No address in the original connection settings of these users leads to a member: {string.Join(", ", cluster.StrandedUsers)}.",
            "Give the settings the current members, or a DNS name from 'coordctl ca address', before these clients restart. "
            + "The cluster cannot see your edit, so this warning ends after a day.") with
        {
            Page = "operations/built-in-ca.md",
        },
    ];
}
