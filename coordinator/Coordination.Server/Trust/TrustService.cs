using Coordination.Api.Access;
using Coordination.Formats;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.V1;
using Coordination.Replication;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Metadata;
using Coordination.Tokens;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Server.Trust;

/// <summary>The methods of the Trust service for users. Only an export contains the CA's key. Thread-safe.</summary>
internal sealed class TrustService(UserDirectory directory, PartitionReplica home, ClusterMembers members, TimeProvider time)
{
    private const int TokensMax = 100;
    private const long TtlSecondsMax = 366 * 86_400;

    public async ValueTask<CreateJoinTokenResponse> CreateTokenAsync(CreateJoinTokenRequest request, Caller caller)
    {
        var (known, authority) = await ReadAsRootAsync(caller);
        if (request.TtlSeconds is < 1 or > TtlSecondsMax)
        {
            throw Refuse(StatusCode.InvalidArgument, "the TTL of a join token must be between a second and a year");
        }

        var now = time.GetUtcNow();
        var tokens = TrustRows.GetTokens(known).ToLookup(stored => stored.Expires > now, static stored => stored.Id);
        if (tokens[true].Count() >= TokensMax)
        {
            throw Refuse(StatusCode.FailedPrecondition, $"the cluster has {TokensMax} valid join tokens; revoke some");
        }

        var expires = now.AddSeconds(request.TtlSeconds);
        var token = JoinToken.Create(TrustRows.GetClientUrls(known, members.Read(known)), authority.Root, request.IsForProxies);
        return await home.Metadata.WriteAsync([TrustRows.Write(token, expires), .. tokens[false].Select(TrustRows.DeleteToken)])
            ? new CreateJoinTokenResponse { Info = Describe((token.Id, expires, token.IsForProxies)), Token = token.Format() }
            : throw Refuse(StatusCode.Aborted, "another token has the same id; try again");
    }

    public async ValueTask<ListJoinTokensResponse> ListTokensAsync(ListJoinTokensRequest request, Caller caller)
    {
        var (known, _) = await ReadAsRootAsync(caller);
        var valid = TrustRows.GetTokens(known).Where(token => token.Expires > time.GetUtcNow());
        return new ListJoinTokensResponse { Tokens = { valid.OrderBy(static token => token.Expires).Select(Describe) } };
    }

    public async ValueTask<RevokeJoinTokenResponse> RevokeTokenAsync(RevokeJoinTokenRequest request, Caller caller)
    {
        var (known, _) = await ReadAsRootAsync(caller);
        if (!TrustRows.GetTokens(known).Any(token => token.Id == request.Id))
        {
            throw Refuse(StatusCode.NotFound, "there is no join token with this id; 'coordctl token list' shows all");
        }

        await home.Metadata.WriteAsync([TrustRows.DeleteToken(request.Id)]);
        return new RevokeJoinTokenResponse();
    }

    public async ValueTask<GetAuthorityResponse> GetAuthorityAsync(GetAuthorityRequest request)
    {
        var known = await directory.ReadAsync();
        return TrustRows.FindAuthority(known) is not { } authority ? new GetAuthorityResponse() : new GetAuthorityResponse
        {
            Certificate = ByteString.CopyFrom(authority.Root),
            IsRotating = authority.Previous is not null,
            ClusterUrl = TrustRows.FindClusterUrl(known) ?? "",
            UsersRevision = AccessRows.GetStatus(known).Revision,
            PendingMembers =
            {
                from member in members.Read(known)
                where TrustRows.GetVersion(known, member.Id) < authority.Version
                select member.HasStarted ? member.Name : $"{member.Id:x}",
            },
        };
    }

    public async ValueTask<RotateAuthorityResponse> RotateAsync(RotateAuthorityRequest request, Caller caller)
    {
        if (await ReadAsRootAsync(caller) is (var known, { Previous: null } authority))
        {
            // The condition fails only if another call has begun a rotation.
            await home.Metadata.WriteAsync([TrustRows.Write(known, authority.BeginRotation())]);
        }

        return new RotateAuthorityResponse();
    }

    public async ValueTask<ExportAuthorityResponse> ExportAsync(ExportAuthorityRequest request, Caller caller)
    {
        var known = await directory.ReadAsync();
        caller.CheckBackup();
        var authority = RequireAuthority(known);
        var settings = IssuedSetting.GetAll(known, authority, members.Read(known), time.GetUtcNow());
        return new ExportAuthorityResponse
        {
            Authority = ByteString.CopyFrom(authority.Serialize()),
            Certificate = ByteString.CopyFrom(authority.Root),
            ClusterUrl = TrustRows.FindClusterUrl(known) ?? "",
            Settings = { settings.ToDictionary(static setting => setting.User, static setting => setting.Format()) },
            MemberUrls = { members.Read(known).SelectMany(static member => member.ClientUrls.Concat(member.PeerUrls)) },
        };
    }

    public async ValueTask<SetClusterAddressResponse> SetAddressAsync(SetClusterAddressRequest request, Caller caller)
    {
        await ReadAsRootAsync(caller);
        var url = request.Address.Length == 0 ? null : ClusterAddress.FindUrl(request.Address)
            ?? throw Refuse(StatusCode.InvalidArgument, $"the address must be {ClusterAddress.Form}");
        await home.Metadata.WriteAsync([TrustRows.WriteClusterUrl(url)]);
        return new SetClusterAddressResponse();
    }

    public async ValueTask<ListSettingsResponse> ListSettingsAsync(ListSettingsRequest request, Caller caller)
    {
        var (known, authority) = await ReadAsRootAsync(caller);
        var (all, clusterUrl) = (members.Read(known), TrustRows.FindClusterUrl(known));
        var settings = IssuedSetting.GetAll(known, authority, all, time.GetUtcNow()).Select(setting => new SettingInfo
        {
            User = setting.User,
            Seeds =
            {
                from member in all
                where !member.IsDraining && (setting.StrandedAt is not null || member.EndpointUrls.Intersect(setting.Urls).Any())
                select member.Id,
            },
            IsStranded = setting.StrandedAt is not null,
            HasClusterUrl = setting.Urls.Contains(clusterUrl),
            EndsWithNextRotation = authority.Generation - setting.Generation >= Authority.LinksMax,
        });
        return new ListSettingsResponse { Settings = { settings } };
    }

    private static JoinTokenInfo Describe((string Id, DateTimeOffset Expires, bool IsForProxies) token) =>
        new() { Id = token.Id, Expires = token.Expires.ToUnixTimeSeconds(), IsForProxies = token.IsForProxies };

    private static Authority RequireAuthority(MetadataSnapshot known) => TrustRows.FindAuthority(known)
        ?? throw Refuse(StatusCode.FailedPrecondition, "this cluster has no built-in CA, because it was not created with --init");

    private static RpcException Refuse(StatusCode code, string reason) => new(new Status(code, $"coordination: {reason}"));

    /// <summary>Users cannot be disabled in a cluster with a CA, so the caller is always checked.</summary>
    private async Task<(MetadataSnapshot Known, Authority Authority)> ReadAsRootAsync(Caller caller)
    {
        var known = await directory.ReadAsync(caller);
        return (known, RequireAuthority(known));
    }
}
