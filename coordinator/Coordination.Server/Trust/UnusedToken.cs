using System.Buffers.Text;
using Coordination.Tokens;

namespace Coordination.Server.Trust;

/// <summary>
/// Checks the <c>--join</c> of a member that has data, and so needs no token. It only warns, because a member that has missed a rotation
/// of the CA does not know the new root.
/// </summary>
internal sealed partial class UnusedToken(ILogger<UnusedToken> logger)
{
    /// <summary>Warns if the token is for another cluster.</summary>
    public void WarnIfForeign(string? join, TrustFolder folder, string path)
    {
        try
        {
            var token = join is null ? null : JoinToken.Read(join, isForProxies: false);
            if (token is not null && folder.ReadAuthority().IsForeign(Base64Url.DecodeFromChars(token.Root)))
            {
                LogForeign(path);
            }
        }
        catch (InvalidDataException)
        {
            // Operators may delete the token after the join.
        }
    }

    [LoggerMessage(
        8722, LogLevel.Warning,
        "ignoring --join: its token has another CA than the member in {Path}, which stays in its own cluster; to join the token's cluster, "
        + "stop this member, and move that directory away")]
    private partial void LogForeign(string path);
}
