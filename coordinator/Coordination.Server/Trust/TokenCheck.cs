using Coordination.StateMachine.Metadata;
using Coordination.Tokens;
using Grpc.Core;

namespace Coordination.Server.Trust;

/// <summary>Checks the token of a joining member or proxy.</summary>
internal sealed class TokenCheck(TimeProvider time)
{
    /// <exception cref="RpcException">The token is wrong, revoked, expired, or of the other kind.</exception>
    public void Check(MetadataSnapshot known, string id, ReadOnlySpan<byte> secret, bool isForProxies)
    {
        var now = time.GetUtcNow();
        var problem = TrustRows.FindExpiry(known, id, secret, isForProxies) is not { } expires ? "is wrong, was revoked, or has expired"
            : now >= expires ? $"expired at {expires:u}, and the cluster's time is {now:u}"
            : null;
        if (problem is not null)
        {
            throw new RpcException(new Status(
                StatusCode.Unauthenticated, $"the join token {problem}. Create a new token: {JoinToken.GetCommand(isForProxies)}"));
        }
    }
}
