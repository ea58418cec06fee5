using System.Security.Cryptography;
using Coordination.Client;
using Coordination.Ctl.Access;
using Coordination.Ctl.Connections;

namespace Coordination.Ctl.Applications;

/// <summary>The cluster's part of a connection setting. Read it before creating a password, so that a failure cannot lose that.</summary>
internal sealed class ConnectionSetting(IReadOnlyList<string> urls, string authority)
{
    private const int PasswordDigits = 40;

    public static string CreatePassword() => RandomNumberGenerator.GetHexString(PasswordDigits, lowercase: true);

    public static async Task<ConnectionSetting> ReadAsync(Connection connection) => new(
        await connection.ListMemberUrlsAsync(),
        await AuthorityCommands.FindTextAsync(connection) is { } text ? EndpointAuthority.Mark + text : "");

    /// <param name="user">The user; null if a certificate or another setting names it.</param>
    /// <param name="password">The password; null for a service account.</param>
    public string Write(string? user, string? password)
    {
        var credentials = user is null ? "" : $"{user}:{password}@";
        return string.Join(',', urls.Select(url => url.Replace("://", $"://{credentials}", StringComparison.Ordinal))) + authority;
    }
}
