using Coordination.Protocol.V1;
using Coordination.Tokens;
using Google.Protobuf;

namespace Coordination.Proxy;

/// <summary>The calls with which a proxy joins its cluster and follows it. They throw <see cref="CoordinationException"/>.</summary>
internal static class TrustCalls
{
    private static readonly Rpc Join = new("coordination.v1.Trust", "JoinProxy", OperationClass.Repeatable);
    private static readonly Rpc GetAuthority = new(Join.Service, "GetAuthority", OperationClass.Repeatable);

    /// <summary>Creates the user of an identity, and returns the identity with the current members.</summary>
    public static async Task<JoinedIdentity> JoinAsync(CoordinationClient client, JoinedIdentity identity, JoinToken token)
    {
        var request = new JoinProxyRequest { Id = token.Id, Secret = ByteString.CopyFrom(token.Secret), User = identity.User };
        var joined = await client.UnaryCaller.CallAsync(
            Join, (member, call) => new Trust.TrustClient(member.Calls).JoinProxyAsync(request, call), CancellationToken.None);
        return WithMembers(identity, joined.ClientUrls);
    }

    /// <summary>Returns an identity with the current CA and members.</summary>
    public static async Task<JoinedIdentity> RefreshAsync(
        CoordinationClient client, JoinedIdentity identity, CancellationToken cancellationToken)
    {
        var authority = await client.UnaryCaller.CallAsync(
            GetAuthority, static (member, call) => new Trust.TrustClient(member.Calls).GetAuthorityAsync(new(), call), cancellationToken);

        // During a rotation, only the old CA verifies all members.
        if (authority is { IsRotating: false, Certificate.IsEmpty: false })
        {
            identity = identity with { Root = EndpointAuthority.Encode(authority.Certificate.Span) };
        }

        var members = await client.ListMembersAsync(cancellationToken);
        return WithMembers(identity, members.SelectMany(static member => member.ClientUrls).Union([authority.ClusterUrl]));
    }

    private static JoinedIdentity WithMembers(JoinedIdentity identity, IEnumerable<string> urls) =>
        JoinedIdentity.ListOf(urls) is { Length: > 0 } members ? identity with { Members = members } : identity;
}
