using Coordination.Api.Access;
using Coordination.Api.Requests;
using Coordination.Partitioning.Members;
using Coordination.Protocol.V1;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Api.Locking;

/// <summary>
/// Keeps the client of a session able to resume at another member: it needs a token that has not expired, and the current members. Used
/// by one <see cref="LockStreamCall"/>, which runs one of its methods at a time.
/// </summary>
/// <param name="home">Partition 0.</param>
/// <param name="members">The members.</param>
/// <param name="tokens">Issues the tokens.</param>
/// <param name="caller">The user of the session.</param>
/// <param name="firstToken">The token of a sign-in that came with the hello; null for none.</param>
internal sealed class ServedSession(LocalPartition home, ClusterMembers members, SessionTokens tokens, Caller caller, string? firstToken)
{
    private IReadOnlyList<ClusterMember>? _members;

    /// <summary>The age of a token that the client has brought is unknown, so it is replaced with the next request.</summary>
    private DateTimeOffset _tokenDue = firstToken is null ? DateTimeOffset.MinValue : tokens.GetNextRenewal();

    /// <summary>Gets a value that indicates whether an update is due. A bypassed member cannot read the current users.</summary>
    public bool IsOutdated => !home.Replica.IsBypassed && (tokens.IsRenewalDue(caller, _tokenDue) || HaveMembersChanged());

    /// <summary>Returns the first state. It waits for a majority, so that a client does not choose a member that is cut off.</summary>
    public async ValueTask<SessionState> OpenAsync()
    {
        await home.ReadAsync().ConfigureAwait(false);
        return Describe(firstToken);
    }

    public async ValueTask<SessionState> UpdateAsync()
    {
        if (!tokens.IsRenewalDue(caller, _tokenDue))
        {
            return Describe(token: null);
        }

        var token = await tokens.TryRenewAsync(caller).ConfigureAwait(false);
        _tokenDue = token is null ? _tokenDue : tokens.GetNextRenewal();
        return Describe(token);
    }

    private static IEnumerable<SessionMember> ListServing(IEnumerable<ClusterMember> members) => members
        .Where(static member => !member.IsLearner && member.EndpointUrls.Count > 0)
        .Select(static member => new SessionMember { Id = $"{member.Id:x}", ClientUrls = { member.EndpointUrls } });

    private bool HaveMembersChanged()
    {
        var current = members.All;
        if (current != _members && _members is not null && ListServing(_members).SequenceEqual(ListServing(current)))
        {
            _members = current;
        }

        return current != _members;
    }

    private SessionState Describe(string? token)
    {
        _members = members.All;
        return new SessionState
        {
            Token = token ?? string.Empty,
            ClusterId = members.ClusterId,
            GrantsLeases = true,
            Members = { ListServing(_members) },
        };
    }
}
